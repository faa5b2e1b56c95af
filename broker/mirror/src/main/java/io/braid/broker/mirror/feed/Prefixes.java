package io.braid.broker.mirror.feed;

import io.braid.broker.feed.Change;
import io.braid.broker.shard.read.PartitionChanges.PartitionId;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The prefixes of a request, sorted and without those that a shorter one includes. Immutable. */
final class Prefixes {
    private final NavigableSet<String> sorted = new TreeSet<>();

    /** @param prefixes empty for all topics */
    Prefixes(List<String> prefixes) {
        for (String prefix : new TreeSet<>(prefixes.isEmpty() ? List.of("") : prefixes)) {
            if (!matches(prefix)) {
                sorted.add(prefix);
            }
        }
    }

    Stream<String> stream() {
        return sorted.stream();
    }

    boolean matches(String name) {
        String nearest = sorted.floor(name);
        return nearest != null && name.startsWith(nearest);
    }

    /** Returns whether a name can have both one of these prefixes and the given one. */
    boolean overlaps(String prefix) {
        String longer = sorted.ceiling(prefix);
        return matches(prefix) || (longer != null && longer.startsWith(prefix));
    }

    boolean selects(TopicImage topic) {
        return !topic.internal() && matches(topic.name());
    }

    /** Returns the selected partitions with their topics' names. Omits deleted topics. */
    List<Change> select(ClusterImage image, List<PartitionId> partitions) {
        List<Change> selected = new ArrayList<>();
        for (PartitionId key : partitions) {
            image.topic(new Uuid(key.idMsb(), key.idLsb()))
                    .filter(this::selects)
                    .ifPresent(topic -> {
                        // An incoming copy is reported too, because the reader may never see the change in the source's
                        // journal.
                        int partition = topic.relocations().partitionOf(key.partition());
                        if (partition >= 0) {
                            selected.add(new Change("", topic.name(), partition));
                        }
                    });
        }
        return selected;
    }
}
