package io.braid.broker.schema.registry;

import io.braid.broker.config.key.RecordPart;
import io.braid.image.ClusterImage;
import io.braid.image.SchemaTable;
import io.braid.image.SchemaVersion;
import java.util.List;
import java.util.stream.Stream;

/** Resolves the names of subjects and versions. Stateless. */
public final class Subjects {
    /** The version number that selects the highest version. */
    public static final int LATEST = -1;

    private Subjects() {}

    /** Returns the subject that {@code TOPIC-key} or {@code TOPIC-value} is an alias for, or else the name itself. */
    public static String resolve(ClusterImage image, String name) {
        return Stream.of(RecordPart.values())
                .flatMap(part -> part.topicOf(name).flatMap(topic -> part.configuredSubject(image, topic)).stream())
                .findFirst()
                .orElse(name);
    }

    /** Like {@link #resolve}, but prefers a subject that predates the alias, because references may name its versions. */
    public static String resolveUnlessStored(ClusterImage image, String name) {
        return image.schemas().subject(name).isPresent() ? name : resolve(image, name);
    }

    /** Returns the versions in ascending order, or an empty list for an unknown subject. */
    public static List<SchemaVersion> versions(SchemaTable table, String subject, boolean withDeleted) {
        return table.subject(subject)
                .map(found -> withDeleted ? found.versions() : found.live())
                .orElse(List.of());
    }

    /** Like {@link #versions}, but throws instead of returning an empty list. */
    public static List<SchemaVersion> existingVersions(SchemaTable table, String subject, boolean withDeleted) {
        List<SchemaVersion> versions = versions(table, subject, withDeleted);
        if (versions.isEmpty()) {
            throw new RegistryException(RegistryException.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found.");
        }
        return versions;
    }

    /** Returns the version with a number, which may be {@link #LATEST}, or throws. */
    public static SchemaVersion select(List<SchemaVersion> versions, int number) {
        return versions.stream()
                .filter(version -> number == LATEST || version.version() == number)
                .reduce((older, newer) -> newer)
                .orElseThrow(() -> new RegistryException(
                        RegistryException.VERSION_NOT_FOUND, "Version " + number + " not found."));
    }
}
