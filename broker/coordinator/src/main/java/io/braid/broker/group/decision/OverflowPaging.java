package io.braid.broker.group.decision;

import io.braid.broker.group.OverflowView;
import io.braid.broker.group.page.GroupPartitionsPage;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.log.state.StateReader;
import io.braid.protocol.page.PartitionCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** Adds a group's {@code OverflowOffsets}, which are in hash order, to a page in name order. Runs on a reader thread. */
record OverflowPaging(OverflowView view, ClusterImage image, PartitionCursor from, int max, Predicate<String> visible) {
    /** A lookup costs about as much as scanning this many offsets. */
    private static final int LOOKUP_COST = 16;

    /** @param indexed the page for the same cursor and size without the overflow */
    GroupPartitionsPage merge(StateReader reader, GroupPartitionsPage indexed) throws IOException {
        Map<String, Committed> known = new HashMap<>();
        indexed.topics().forEach(committed -> known.put(committed.topic().name(), committed));
        SortedSet<String> names = nextNames(reader);
        names.addAll(known.keySet());
        if (!indexed.end().isStart()) {
            names.add(indexed.end().topic());
        }
        List<Committed> topics = new ArrayList<>();
        PartitionCursor end = PartitionCursor.START;
        int room = max;
        for (String name : names) {
            if (room == 0) {
                end = new PartitionCursor(name, 0);
                break;
            }
            TopicImage topic = image.topic(name).orElseThrow();
            int first = from.firstPartitionOf(name);
            int last = (int) Math.min(topic.partitionCount(), (long) first + room);
            topics.add(known.containsKey(name) ? below(known.get(name), last) : read(reader, topic, first, last));
            if (last < topic.partitionCount()) {
                end = new PartitionCursor(name, last);
                break;
            }
            room -= Math.max(1, last - first);
        }
        return new GroupPartitionsPage(topics, indexed.assignments(), end);
    }

    /**
     * Returns enough topics with offsets to fill the page and start the next. Tries the cluster's topics in order, until
     * the misses have cost as much as a scan.
     */
    private SortedSet<String> nextNames(StateReader reader) throws IOException {
        SortedSet<String> names = new TreeSet<>();
        long misses = 0;
        long room = max;
        for (String name : image.topicNames("", from.topic())) {
            TopicImage topic = image.topic(name).orElseThrow();
            if (view.has(reader, topic) && visible.test(name)) {
                names.add(name);
                room -= Math.max(1, topic.partitionCount() - from.firstPartitionOf(name));
                if (room < 0) {
                    break;
                }
            } else if (++misses * LOOKUP_COST > view.size()) {
                return scanNames(reader);
            }
        }
        return names;
    }

    private SortedSet<String> scanNames(StateReader reader) throws IOException {
        TreeSet<String> names = new TreeSet<>();
        view.forEach(reader, offset -> {
            String name = offset.topic();
            boolean inPage =
                    name.compareTo(from.topic()) >= 0 && (names.size() <= max || name.compareTo(names.last()) < 0);
            if (inPage && image.topic(offset.topicId()).isPresent() && visible.test(name)) {
                names.add(name);
                if (names.size() - 1 > max) {
                    names.pollLast();
                }
            }
            return true;
        });
        return names;
    }

    private Committed read(StateReader reader, TopicImage topic, int first, int last) throws IOException {
        IntStream.Builder partitions = IntStream.builder();
        LongStream.Builder offsets = LongStream.builder();
        view.forEach(reader, topic, first, last, found -> {
            partitions.add(found.partition());
            offsets.add(found.offset().offset());
            return true;
        });
        return new Committed(
                topic, partitions.build().toArray(), offsets.build().toArray());
    }

    private static Committed below(Committed all, int end) {
        int[] partitions = Arrays.stream(all.partitions())
                .filter(partition -> partition < end)
                .toArray();
        return new Committed(all.topic(), partitions, Arrays.copyOf(all.offsets(), partitions.length));
    }
}
