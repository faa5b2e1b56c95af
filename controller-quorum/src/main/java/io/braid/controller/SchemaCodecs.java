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

/** The binary formats of the schema registry, as described in docs/internals/on-disk-format.md. */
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
