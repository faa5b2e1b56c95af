package io.braid.broker.archive.erasure;

import io.braid.image.ClusterImage;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/** Finds the topics to which restores have copied the records of an erasure. Pure. */
final class RestoredCopies {
    /** Restores into each other's prefixes can multiply the names. */
    private static final int MAX_NAMES = 10_000;

    private RestoredCopies() {}

    /** Returns the names and prefixes that have copies, including copies of copies, in the order of their restores. */
    static List<TopicScope> of(TopicScope erased, ClusterImage image) {
        Set<TopicScope> names = new LinkedHashSet<>(List.of(erased));
        for (Restore restore : image.restores().all()) {
            RestoreSpec spec = restore.spec();
            for (TopicScope source : List.copyOf(names)) {
                if (spec.renames() && spec.scope().overlaps(source)) {
                    names.add(
                            spec.scope().contains(source)
                                    ? new TopicScope(spec.targetName(source.name()), source.prefixed())
                                    : spec.targetScope());
                }
            }
            if (names.size() > MAX_NAMES) {
                throw Errors.POLICY_VIOLATION.exception("restores may have copied " + erased.describe()
                        + " to more than " + MAX_NAMES + " names; erase a prefix that covers the copies");
            }
        }

        List<TopicScope> copies = new ArrayList<>();
        for (TopicScope name : names) {
            if (!erased.contains(name)
                    && copies.stream().noneMatch(copy -> copy.contains(name))
                    && image.topicsAfter(name, "").stream().anyMatch(topic -> isRestored(topic, image))) {
                copies.add(name);
            }
        }
        return copies;
    }

    /** Distinguishes a copy from a later topic with its name. */
    static boolean isRestored(TopicImage topic, ClusterImage image) {
        return image.restores().all().stream().anyMatch(restore -> restore.created(topic));
    }
}
