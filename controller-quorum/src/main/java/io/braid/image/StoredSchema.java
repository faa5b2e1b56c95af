package io.braid.image;

import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A registered schema. It exists while any version, even a soft-deleted one, has its id. Controllers never parse it.
 *
 * @param guid the identifier that record headers can carry instead of the id
 * @param fingerprint a cryptographic hash of the format, the parsed text's identity, the references and the attributes
 * @param format AVRO, PROTOBUF or JSON
 * @param attributes further properties that the registry returns with the schema, as a JSON object, or ""
 */
public record StoredSchema(
        int id,
        Uuid guid,
        Uuid fingerprint,
        String format,
        String text,
        List<SchemaReference> references,
        String attributes) {
    public StoredSchema {
        references = List.copyOf(references);
    }

    public StoredSchema withId(int newId) {
        return new StoredSchema(newId, guid, fingerprint, format, text, references, attributes);
    }
}
