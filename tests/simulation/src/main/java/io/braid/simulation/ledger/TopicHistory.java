package io.braid.simulation.ledger;

import java.util.ArrayList;
import java.util.HashMap;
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
    private final List<Predicate<Write>> compactable = new ArrayList<>();
    private final Map<Integer, Long> logStarts = new HashMap<>();

    /** Tests whether retention may delete a record now, also in a copy of the topic. */
    public Predicate<Write> mayExpire = write -> false;

    TopicHistory(String name, int partitions) {
        this.name = name;
        this.partitions = partitions;
    }

    /** Returns the records that were acknowledged or read, by offset. */
    public NavigableMap<Long, Write> stored(int partition) {
        return stored.computeIfAbsent(partition, unused -> new TreeMap<>());
    }

    /** Lets the cluster compact records away while they match. */
    public void allowCompaction(Predicate<Write> matches) {
        compactable.add(matches);
    }

    public boolean isCompacted() {
        return !compactable.isEmpty();
    }

    /** Lets the cluster delete the records below an offset. Call it before the request that permits the deletion. */
    public void allowLogStart(int partition, long offset) {
        logStarts.merge(partition, offset, Math::max);
    }

    /** Returns the highest log start offset that the partition may have. */
    public long maxLogStart(int partition) {
        return logStarts.getOrDefault(partition, 0L);
    }

    public boolean mayDelete(Write write) {
        return (write.offset >= 0 && write.offset < maxLogStart(write.partition))
                || compactable.stream().anyMatch(matches -> matches.test(write));
    }

    public Stream<TopicPartition> topicPartitions() {
        return IntStream.range(0, partitions).mapToObj(index -> new TopicPartition(name, index));
    }
}
