package io.braid.controller;

import io.braid.image.MetadataRecord;
import io.braid.image.SchemaRecord;
import io.braid.image.SchemaReference;
import io.braid.image.SchemaSubject;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import io.braid.image.StoredSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/** Collects the records of one decision, and enforces the registry's invariants and limits. Owned by one thread. */
final class SchemaEdit {
    // The error codes of the REST API.
    static final int NO_SUBJECT = 40401;
    static final int NO_VERSION = 40402;
    static final int SUBJECT_SOFT_DELETED = 40404;
    static final int SUBJECT_NOT_SOFT_DELETED = 40405;
    static final int VERSION_SOFT_DELETED = 40406;
    static final int VERSION_NOT_SOFT_DELETED = 40407;
    static final int INVALID_SCHEMA = 42201;
    static final int INVALID_VERSION = 42202;
    static final int NOT_PERMITTED = 42205;
    static final int REFERENCED = 42206;
    static final int INVALID_SUBJECT = 42208;

    /** Ends an {@link #attempt}. */
    static final class Rejection extends RuntimeException {
        private static final long serialVersionUID = 1;

        private final Errors error;
        private final int code;

        Rejection(Errors error, int code, String message) {
            super(message, null, false, false);
            this.error = error;
            this.code = code;
        }

        Rejection(int code, String message) {
            this(Errors.INVALID_REQUEST, code, message);
        }
    }

    private final SchemaQuota quota;
    private final List<MetadataRecord> records = new ArrayList<>();
    private SchemaTable table;

    SchemaEdit(SchemaTable table, SchemaQuota quota) {
        this.table = table;
        this.quota = quota;
    }

    /** Returns the table with the records so far. */
    SchemaTable table() {
        return table;
    }

    List<SchemaVersion> versions(String subject) {
        return table.subject(subject).map(SchemaSubject::versions).orElse(List.of());
    }

    void add(SchemaRecord record) {
        table = table.apply(record);
        records.add(new MetadataRecord.SchemasChanged(record));
    }

    Decision decision(CommandResult result) {
        return new Decision(records, result);
    }

    /** Runs a step, and discards its records if it is rejected or exceeds the quota. */
    CommandResult attempt(Supplier<CommandResult> step) {
        SchemaTable before = table;
        int count = records.size();
        try {
            CommandResult result = step.get();
            if (table.bytes() > before.bytes()) {
                requireQuota();
            }
            return result;
        } catch (Rejection e) {
            table = before;
            records.subList(count, records.size()).clear();
            return new CommandResult(e.error, e.getMessage(), 0, e.code, List.of());
        }
    }

    private void requireQuota() {
        String limit =
                SchemaQuota.SETTING + "=" + quota.maxBytes() + "; delete schemas permanently, or raise the limit";
        if (table.bytes() > quota.maxBytes()) {
            throw overLimit("the schema registry would exceed " + limit);
        }
        long owned = table.bytesOf(quota.owner());
        long share = (quota.maxBytes() - table.bytes() + owned) / 100 * SchemaQuota.SHARE_PERCENT;
        if (!quota.owner().isEmpty() && owned > share) {
            throw overLimit(quota.owner() + " would exceed its share of " + limit);
        }
    }

    /** Adds a version, and its schema if that is new. */
    void addVersion(SchemaVersion version, StoredSchema schema) {
        String subject = version.subject();
        requireName(subject);
        if (version.version() < 1 || schema.id() < 0) {
            throw new Rejection(INVALID_VERSION, name(version) + " or its id " + schema.id() + " is out of range");
        }
        if (table.version(subject, version.version()).isPresent()) {
            throw new Rejection(NOT_PERMITTED, name(version) + " already has another schema or id");
        }
        if (versions(subject).size() >= Limits.MAX_SCHEMA_VERSIONS) {
            throw overLimit("the subject " + subject + " has reached the limit of " + Limits.MAX_SCHEMA_VERSIONS
                    + " versions; delete old versions permanently");
        }
        for (SchemaReference to : schema.references()) {
            if (table.version(to).isEmpty()) {
                throw new Rejection(
                        INVALID_SCHEMA, "the referenced " + name(to.subject(), to.version()) + " is missing");
            }
        }
        Optional<StoredSchema> sameGuid = table.byGuid(schema.guid());
        if (sameGuid.isPresent() && !sameGuid.get().fingerprint().equals(schema.fingerprint())) {
            throw new Rejection(
                    NOT_PERMITTED,
                    "the GUID already belongs to the schema " + sameGuid.get().id());
        }
        if (table.byId(schema.id()).isEmpty()) {
            add(new SchemaRecord.SchemaStored(schema, version.owner()));
        } else if (!has(schema)) {
            throw new Rejection(NOT_PERMITTED, "the id " + schema.id() + " already belongs to another schema or GUID");
        }
        add(version);
    }

    /** Returns whether the table has this schema with the same id and GUID. */
    boolean has(StoredSchema schema) {
        return table.byId(schema.id())
                .filter(old -> old.fingerprint().equals(schema.fingerprint())
                        && old.guid().equals(schema.guid()))
                .isPresent();
    }

    static void requireName(String subject) {
        if (subject.isEmpty()
                || subject.length() > Limits.MAX_SUBJECT_LENGTH
                || subject.chars().anyMatch(Character::isISOControl)) {
            throw new Rejection(
                    INVALID_SUBJECT,
                    "the subject name is invalid; use 1 to " + Limits.MAX_SUBJECT_LENGTH
                            + " characters without control characters");
        }
    }

    static Rejection overLimit(String message) {
        return new Rejection(Errors.POLICY_VIOLATION, 0, message);
    }

    static String name(SchemaVersion version) {
        return name(version.subject(), version.version());
    }

    static String name(String subject, int version) {
        return "version " + version + " of the subject " + subject;
    }
}
