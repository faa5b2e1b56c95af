package io.braid.controller;

import static io.braid.controller.Codec.BOOL;
import static io.braid.controller.Codec.INT64;
import static io.braid.controller.Codec.SINT32;
import static io.braid.controller.Codec.STRING;
import static io.braid.controller.Codec.UUID;
import static io.braid.controller.Codec.record;
import static io.braid.controller.FieldCodecs.CONFIGS;

import io.braid.image.SchemaRecord;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;

/**
 * The binary formats of the schema registry. docs/internals/on-disk-format.md defines the primitives.
 *
 * <p>Changes and schema records have a type, a version and tagged fields, like commands. Schema ids and version
 * numbers are signed. The subject "" has the global settings. An owner is a principal, "", or a NUL character followed
 * by {@code link ID}. Decision 60 explains revisions.
 *
 * <pre>
 * Value                      Fields
 * Schema                     id, GUID uuid, fingerprint uuid, format string, text string, list of (name, subject,
 *                              version), attributes string
 * Change 1, Register         subject, revision int64, schema
 * Change 2, Import           subject, revision int64, schema, version (0 for the next), deleted bool
 * Change 3, Delete           subject, version (0 for all), permanent bool
 * Change 4, Configure        subject, list of (key, value), force bool
 * Change 5, Copy             optional link id, the source's next id, list of (subject, version, deleted bool, optional
 *                              schema, list of referenced fingerprints, list of (key, value))
 * Change 6, ForceDelete      subject, version (0 for all). Level 16
 * Record 1, SchemaStored     schema, owner
 * Record 2, SchemaVersion    subject, version, id, deleted bool, owner
 * Record 3, VersionRemoved   subject, version. Also removes the schema unless another version has it
 * Record 4, SettingsChanged  subject, list of (key, value), owner
 * Record 5, IdsReserved      next id
 * </pre>
 */
public final class SchemaCodecs {
    private static final Codec<SchemaReference> REFERENCE = record(SchemaReference.class, STRING, STRING, SINT32);
    private static final Codec<StoredSchema> SCHEMA =
            record(StoredSchema.class, SINT32, UUID, UUID, STRING, STRING, REFERENCE.list(), STRING);
    public static final Codec<SchemaCopy> COPY =
            record(SchemaCopy.class, STRING, SINT32, BOOL, SCHEMA.optional(), UUID.list(), CONFIGS);
    static final Codec<SchemaQuota> QUOTA = record(SchemaQuota.class, STRING, INT64);

    static final Codec<SchemaChange> CHANGE = new Formats<SchemaChange>("schema change")
            .add(1, SchemaChange.Register.class, STRING, INT64, SCHEMA)
            .add(2, SchemaChange.Import.class, STRING, INT64, SCHEMA, SINT32, BOOL)
            .add(3, SchemaChange.Delete.class, STRING, SINT32, BOOL)
            .add(4, SchemaChange.Configure.class, STRING, CONFIGS, BOOL)
            .add(5, SchemaChange.Copy.class, UUID.optional(), SINT32, COPY.list())
            .add(6, SchemaChange.ForceDelete.class, STRING, SINT32)
            .codec();

    static final Codec<SchemaRecord> RECORD = new Formats<SchemaRecord>("schema record")
            .add(1, SchemaRecord.SchemaStored.class, SCHEMA, STRING)
            .add(2, SchemaVersion.class, STRING, SINT32, SINT32, BOOL, STRING)
            .add(3, SchemaRecord.VersionRemoved.class, STRING, SINT32)
            .add(4, SchemaRecord.SettingsChanged.class, STRING, CONFIGS, STRING)
            .add(5, SchemaRecord.IdsReserved.class, SINT32)
            .codec();

    private SchemaCodecs() {}
}
