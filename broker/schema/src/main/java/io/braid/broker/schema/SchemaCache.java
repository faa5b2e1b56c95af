package io.braid.broker.schema;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The recently used schemas, and the reasons why others could not be loaded. The two are limited separately, so that
 * records with invalid ids never evict a schema. Not thread-safe.
 */
final class SchemaCache {
    /** A parsed schema. Registries never change the schema of an id, so it does not expire. */
    record Schema(ParsedSchema parsed, int sizeBytes) {}

    /** A failed lookup, which is not repeated before {@code retryNs}. */
    record Failure(String reason, long retryNs) {}

    private final LinkedHashMap<SchemaId, Schema> schemas = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<SchemaId, Failure> failures = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;

    Optional<Schema> schema(SchemaId id) {
        return Optional.ofNullable(schemas.get(id));
    }

    Optional<Failure> failure(SchemaId id) {
        return Optional.ofNullable(failures.get(id));
    }

    /** Adds a schema that is not yet cached. */
    void add(SchemaId id, Schema schema) {
        failures.remove(id);
        schemas.put(id, schema);
        sizeBytes += schema.sizeBytes();
        while (sizeBytes > SchemaLimits.MAX_CACHE_BYTES || schemas.size() > SchemaLimits.MAX_CACHE_ENTRIES) {
            sizeBytes -= removeEldest(schemas).sizeBytes();
        }
    }

    void add(SchemaId id, Failure failure) {
        failures.put(id, failure);
        if (failures.size() > SchemaLimits.MAX_CACHE_ENTRIES) {
            removeEldest(failures);
        }
    }

    private static <T> T removeEldest(Map<SchemaId, T> entries) {
        return entries.remove(entries.keySet().iterator().next());
    }
}
