package io.braid.image;

import io.braid.image.config.Configs;

/** A change to a {@link SchemaTable}. A {@link SchemaVersion} adds or replaces a version. */
public sealed interface SchemaRecord
        permits SchemaVersion,
                SchemaRecord.SchemaStored,
                SchemaRecord.VersionRemoved,
                SchemaRecord.SettingsChanged,
                SchemaRecord.IdsReserved {

    /** Adds a schema, and charges it to an owner. A version with its id follows. */
    record SchemaStored(StoredSchema schema, String owner) implements SchemaRecord {}

    /** Removes a version permanently, and its schema unless another version has it. */
    record VersionRemoved(String subject, int version) implements SchemaRecord {}

    /** Replaces all settings of a subject, or the global ones. */
    record SettingsChanged(String subject, Configs settings, String owner) implements SchemaRecord {}

    /** Registrations no longer get ids below this one. */
    record IdsReserved(int nextId) implements SchemaRecord {}
}
