package io.braid.client.consumer;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.TopicPartition;

/** The records returned by a poll. The records of each partition are in offset order. Immutable. */
public final class ConsumerRecords<K, V> implements Iterable<ConsumerRecord<K, V>> {
    // Each run is non-empty and from one partition; a partition may have several.
    private final List<List<ConsumerRecord<K, V>>> runs;
    private final int count;
    private volatile Map<TopicPartition, List<List<ConsumerRecord<K, V>>>> runsByPartition; // built on first use

    ConsumerRecords(List<List<ConsumerRecord<K, V>>> runs, int count) {
        this.runs = runs;
        this.count = count;
    }

    /**
     * Creates an instance from lists that each hold records of one partition in offset order. Useful for interceptors
     * and tests.
     */
    public static <K, V> ConsumerRecords<K, V> of(List<List<ConsumerRecord<K, V>>> runs) {
        return new ConsumerRecords<>(
                runs.stream().filter(run -> !run.isEmpty()).toList(),
                runs.stream().mapToInt(List::size).sum());
    }

    public static <K, V> ConsumerRecords<K, V> empty() {
        return new ConsumerRecords<>(List.of(), 0);
    }

    public int count() {
        return count;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public Set<TopicPartition> partitions() {
        return runs.stream().map(run -> run.get(0).topicPartition()).collect(Collectors.toSet());
    }

    /** Returns the records of one partition. */
    public List<ConsumerRecord<K, V>> records(TopicPartition partition) {
        if (runsByPartition == null) {
            runsByPartition = runs.stream()
                    .collect(Collectors.groupingBy(run -> run.get(0).topicPartition()));
        }
        List<ConsumerRecord<K, V>> found = new ArrayList<>();
        runsByPartition.getOrDefault(partition, List.of()).forEach(found::addAll);
        return found;
    }

    /** Iterates over the records, partition by partition. */
    @Override
    public Iterator<ConsumerRecord<K, V>> iterator() {
        return new Iterator<>() {
            private int run;
            private int index;

            @Override
            public boolean hasNext() {
                return run < runs.size();
            }

            @Override
            public ConsumerRecord<K, V> next() {
                if (run >= runs.size()) {
                    throw new java.util.NoSuchElementException();
                }
                List<ConsumerRecord<K, V>> records = runs.get(run);
                ConsumerRecord<K, V> next = records.get(index++);
                if (index == records.size()) {
                    run++;
                    index = 0;
                }
                return next;
            }
        };
    }

    public Stream<ConsumerRecord<K, V>> stream() {
        return StreamSupport.stream(spliterator(), false);
    }
}
