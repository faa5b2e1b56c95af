package io.braid.image;

import java.util.Comparator;

/**
 * One version of a subject.
 *
 * @param id the id of its schema
 * @param deleted whether the version is soft-deleted
 * @param owner the principal or mirror link that added the version, or ""
 */
public record SchemaVersion(String subject, int version, int id, boolean deleted, String owner)
        implements SchemaRecord {
    public static final Comparator<SchemaVersion> ORDER =
            Comparator.comparing(SchemaVersion::subject).thenComparingInt(SchemaVersion::version);

    public SchemaVersion softDeleted() {
        return new SchemaVersion(subject, version, id, true, owner);
    }
}
