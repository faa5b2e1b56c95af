package io.braid.broker.schema;

import java.util.Optional;
import java.util.UUID;

/** The numeric id or the GUID of a schema. Exactly one of them is set. */
public record SchemaId(int number, Optional<UUID> guid) {

    /** Returns the path of the schema in the registry's API. */
    public String path() {
        return (guid.isPresent() ? "/schemas/guids/" : "/schemas/ids/") + this;
    }

    @Override
    public String toString() {
        return guid.map(UUID::toString).orElseGet(() -> Integer.toString(number));
    }
}
