package io.braid.controller;

import io.braid.image.Configs;
import io.braid.image.SchemaTable;
import io.braid.image.StoredSchema;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/**
 * The content of a {@link Command.AlterSchemas}. A change can fail with these errors:
 *
 * <ul>
 *   <li>INVALID_UPDATE_VERSION: the revision is stale. Wait for {@link CommandResult#version}, check again and retry.
 *   <li>POLICY_VIOLATION: the change exceeds a limit.
 *   <li>INVALID_REQUEST: the change breaks a rule of the registry. {@link CommandResult#value} is the REST API's
 *       {@code error_code}.
 * </ul>
 */
public sealed interface SchemaChange {
    /**
     * Adds a version, unless a live version has the same fingerprint. {@link CommandResult#value} is the schema id.
     * Requires the mode READWRITE.
     *
     * @param revision the {@link SchemaTable#revision} at which the sender parsed the schema and checked compatibility
     * @param schema the schema, whose id is ignored
     */
    record Register(String subject, long revision, StoredSchema schema) implements SchemaChange {}

    /**
     * Like {@link Register}, but keeps the schema's id and requires the mode IMPORT. Repeating it has no effect.
     *
     * @param version the version number, or 0 for the next one
     * @param deleted whether the version is soft-deleted
     */
    record Import(String subject, long revision, StoredSchema schema, int version, boolean deleted)
            implements SchemaChange {}

    /**
     * Deletes a version or a subject. The result has one item per deleted version, named by its decimal number. Live
     * referrers prevent a soft deletion, and all referrers prevent a permanent one.
     *
     * @param version a version number, or {@link #ALL}
     */
    record Delete(String subject, int version, boolean permanent) implements SchemaChange {
        public static final int ALL = 0;
    }

    /** Soft-deletes like {@link Delete}, even if other schemas refer to the versions. Those schemas remain usable. */
    record ForceDelete(String subject, int version) implements SchemaChange {}

    /**
     * Changes settings, such as the compatibility level and the mode. In a read-only mode, only the mode can change.
     *
     * @param subject a subject, which need not exist, or {@link SchemaTable#GLOBAL}
     * @param settings the settings to change; the value "" removes a setting
     * @param force whether to allow the mode IMPORT although live versions exist
     */
    record Configure(String subject, Configs settings, boolean force) implements SchemaChange {
        public Configure(String subject, String key, String value, boolean force) {
            this(subject, Configs.of(Map.of(key, value)), force);
        }
    }

    /**
     * Stores versions and settings from another registry, regardless of modes and compatibility. A subject's first
     * failure skips its further versions. The result has one item per failed subject.
     *
     * @param linkId the mirror link, or empty for a restore
     * @param sourceNextId the {@link SchemaTable#nextId} of the link's source
     */
    record Copy(Optional<Uuid> linkId, int sourceNextId, List<SchemaCopy> copies) implements SchemaChange {
        public Copy {
            copies = List.copyOf(copies);
        }
    }
}
