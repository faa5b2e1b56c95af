package io.braid.broker.schema.remote;

import io.braid.broker.schema.ParsedSchema;
import io.braid.broker.schema.SchemaId;
import io.braid.broker.schema.SchemaLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The recently used schemas, and the reasons why others could not be loaded. The two are limited separately, so that
 * records with invalid ids never evict a schema. Not thread-safe.
 */
final class SchemaCache {
    private static final long STRING_BYTES = 48;

    /** A parsed schema. Registries never change the schema of an id, so it does not expire. */
    record Schema(ParsedSchema parsed, int sizeBytes) {}

    /**
     * The subjects of a schema. It can gain more, so a denial is final only until {@code denial.retryNs}.
     *
     * @param denial the error for a user who may read none of them
     */
    record Subjects(List<String> names, Failure denial) {
        long sizeBytes() {
            return names.stream()
                    .mapToLong(name -> STRING_BYTES + name.length())
                    .sum();
        }
    }

    /** A failed lookup, which is not repeated before {@code retryNs}. */
    record Failure(String reason, long retryNs) {}

    private final LinkedHashMap<SchemaId, Schema> schemas = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<SchemaId, Failure> failures = new LinkedHashMap<>(16, 0.75f, true);
    private final LinkedHashMap<SchemaId, Subjects> subjects = new LinkedHashMap<>(16, 0.75f, true);
    private long sizeBytes;
    private long subjectBytes;

    Optional<Subjects> subjects(SchemaId id) {
        return Optional.ofNullable(subjects.get(id));
    }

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

    void add(SchemaId id, Subjects found) {
        Subjects old = subjects.put(id, found);
        subjectBytes += found.sizeBytes() - (old == null ? 0 : old.sizeBytes());
        while (subjectBytes > SchemaLimits.MAX_CACHE_BYTES || subjects.size() > SchemaLimits.MAX_CACHE_ENTRIES) {
            subjectBytes -= removeEldest(subjects).sizeBytes();
        }
    }

    private static <T> T removeEldest(Map<SchemaId, T> entries) {
        return entries.remove(entries.keySet().iterator().next());
    }
}
