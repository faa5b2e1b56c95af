package io.braid.image;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** The versions of a subject, of which there is at least one. Immutable; an unchanged subject keeps its instance. */
public final class SchemaSubject {
    private final List<SchemaVersion> versions;

    /** Built on first use, because only validation needs it. */
    private volatile int[] sortedIds;

    SchemaSubject(List<SchemaVersion> versions) {
        this.versions = Collections.unmodifiableList(versions);
    }

    public String name() {
        return versions.get(0).subject();
    }

    /** Returns all versions in ascending order, including soft-deleted ones. */
    public List<SchemaVersion> versions() {
        return versions;
    }

    /** Returns the versions that are not soft-deleted, in ascending order. */
    public List<SchemaVersion> live() {
        return versions.stream().filter(version -> !version.deleted()).toList();
    }

    /** Returns the highest version that is not soft-deleted, or empty if the subject is soft-deleted. */
    public Optional<SchemaVersion> latest() {
        for (int i = versions.size() - 1; i >= 0; i--) {
            if (!versions.get(i).deleted()) {
                return Optional.of(versions.get(i));
            }
        }
        return Optional.empty();
    }

    /** Returns a version, even if it is soft-deleted. */
    public Optional<SchemaVersion> version(int version) {
        int index = indexOf(version);
        return index < 0 ? Optional.empty() : Optional.of(versions.get(index));
    }

    /** Returns whether a version that is not soft-deleted has this schema. Only the first call allocates. */
    public boolean hasLiveId(int id) {
        int[] ids = sortedIds;
        if (ids == null) {
            ids = live().stream().mapToInt(SchemaVersion::id).sorted().toArray();
            sortedIds = ids;
        }
        return Arrays.binarySearch(ids, id) >= 0;
    }

    /** Adds a version whose number is unused. */
    SchemaSubject with(SchemaVersion version) {
        List<SchemaVersion> changed = new ArrayList<>(versions);
        changed.add(-indexOf(version.version()) - 1, version);
        return new SchemaSubject(changed);
    }

    /** Removes an existing version. Returns null if it was the only one. */
    SchemaSubject without(int version) {
        List<SchemaVersion> changed = new ArrayList<>(versions);
        changed.remove(indexOf(version));
        return changed.isEmpty() ? null : new SchemaSubject(changed);
    }

    private int indexOf(int version) {
        return Collections.binarySearch(
                versions, new SchemaVersion(name(), version, 0, false, ""), SchemaVersion.ORDER);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SchemaSubject that && versions.equals(that.versions);
    }

    @Override
    public int hashCode() {
        return versions.hashCode();
    }
}
