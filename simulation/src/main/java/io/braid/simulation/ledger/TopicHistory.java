package io.braid.simulation.ledger;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** The known records of one topic. A re-created topic has a new history. */
public final class TopicHistory {
    public final String name;
    /** The number of partitions that writers use. */
    public int partitions;

    private final Map<Integer, NavigableMap<Long, Write>> stored = new TreeMap<>();
    private final List<Predicate<Write>> deletable = new ArrayList<>();

    TopicHistory(String name, int partitions) {
        this.name = name;
        this.partitions = partitions;
    }

    /** Returns the records that were acknowledged or read, by offset. */
    public NavigableMap<Long, Write> stored(int partition) {
        return stored.computeIfAbsent(partition, unused -> new TreeMap<>());
    }

    /** Lets the cluster delete records while they match. Call it before the request that permits the deletion. */
    public void allowDeletion(Predicate<Write> matches) {
        deletable.add(matches);
    }

    public boolean mayDelete(Write write) {
        return deletable.stream().anyMatch(matches -> matches.test(write));
    }

    public Stream<TopicPartition> topicPartitions() {
        return IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(name, index));
    }
}
