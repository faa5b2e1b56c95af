package io.braid.broker.schema.registry;

import io.braid.broker.schema.ParsedSchema;
import io.braid.image.SchemaVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The compatibility levels. Backward means that the new schema reads old data, and forward the reverse. */
public enum Compatibility {
    NONE(false, false),
    BACKWARD(true, false),
    BACKWARD_TRANSITIVE(true, false),
    FORWARD(false, true),
    FORWARD_TRANSITIVE(false, true),
    FULL(true, true),
    FULL_TRANSITIVE(true, true);

    private final boolean backward;
    private final boolean forward;

    Compatibility(boolean backward, boolean forward) {
        this.backward = backward;
        this.forward = forward;
    }

    /** Selects the versions to compare with, newest first. */
    List<SchemaVersion> select(List<SchemaVersion> versions) {
        return versions.stream()
                .sorted(Comparator.comparingInt(SchemaVersion::version).reversed())
                .limit(this == NONE ? 0 : name().endsWith("_TRANSITIVE") ? versions.size() : 1)
                .toList();
    }

    List<String> violations(ParsedSchema added, ParsedSchema old, int version) {
        List<String> reasons = new ArrayList<>();
        if (backward) {
            added.incompatibilities(old)
                    .forEach(reason -> reasons.add("the new schema cannot read version " + version + ": " + reason));
        }
        if (forward) {
            old.incompatibilities(added)
                    .forEach(reason -> reasons.add("version " + version + " cannot read the new schema: " + reason));
        }
        return reasons;
    }
}
