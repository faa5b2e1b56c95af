package io.braid.cli.connection;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/** Splits large collections, so that no request or response grows with the size of the cluster. Stateless. */
public final class Chunks {
    /** The number of partitions per request. */
    public static final int PARTITIONS = 10_000;

    /** The number of topics, groups or transactional ids per request. The response to a creation lists all configs of each topic. */
    public static final int NAMES = 2_000;

    public static final Comparator<TopicPartition> PARTITION_ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition);

    private Chunks() {}

    /** Returns consecutive views of a list. */
    public static <T> List<List<T>> of(List<T> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }

    /** Groups consecutive chunks, so that each group has at most {@link #PARTITIONS} elements or only one chunk. */
    public static <T> List<List<List<T>>> grouped(List<List<T>> chunks) {
        List<List<List<T>>> groups = new ArrayList<>();
        int size = 0;
        for (List<T> chunk : chunks) {
            size += chunk.size();
            if (groups.isEmpty() || size > PARTITIONS) {
                groups.add(new ArrayList<>());
                size = chunk.size();
            }
            groups.get(groups.size() - 1).add(chunk);
        }
        return groups;
    }

    public static <T> List<T> joined(List<List<T>> group) {
        return group.stream().flatMap(List::stream).toList();
    }

    /** Passes offsets to {@code some} in their order, for {@link #PARTITIONS} partitions at a time. */
    public static void forEach(Map<TopicPartition, Long> offsets, Consumer<Map<TopicPartition, Long>> some) {
        for (List<TopicPartition> partitions : of(List.copyOf(offsets.keySet()), PARTITIONS)) {
            Map<TopicPartition, Long> chunk = new LinkedHashMap<>();
            partitions.forEach(partition -> chunk.put(partition, offsets.get(partition)));
            some.accept(chunk);
        }
    }
}
