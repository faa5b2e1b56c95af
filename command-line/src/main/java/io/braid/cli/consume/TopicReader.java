package io.braid.cli.consume;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.StartOffset;
import io.braid.client.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;

/**
 * Reads partitions of a topic and prints their records. Up to {@link #AT_ONCE} partitions are followed together. Of more, some are looked
 * at, and what they have is read, before the next ones are looked at: the first record is there long before all ends are known. Then those
 * that have something new are found by looking where all of them end. So a partition without news takes the 20 bytes of its number, position
 * and end. Confined to one thread.
 */
final class TopicReader {

    static final int AT_ONCE = 10_000;

    private static final Duration POLL = Duration.ofMillis(250);

    private final RecordSource source;
    private final RecordPrinter printer;
    private final Progress progress;
    private String topic = "";
    private StartOffset start = StartOffset.LATEST;
    private int lookedAt; // so many of the first partitions have a position
    private int[] partitions = {}; // ascending
    private long[] next = {}; // the offset to be read next, of each
    private long[] ends = {}; // where each ended when that was last looked at
    private boolean mayBeView;
    private long left; // records to print

    /** @param progress hears of partitions that were looked at, and is closed before records are printed */
    TopicReader(RecordSource source, RecordPrinter printer, Progress progress) {
        this.source = source;
        this.printer = printer;
        this.progress = progress;
    }

    /**
     * Says what to read.
     *
     * @param wanted empty for all
     * @throws CliException when the topic, a partition or the offset does not exist
     */
    void assign(String name, List<Integer> wanted, StartOffset from) {
        int count =
                source.partitionCount(name).orElseThrow(() -> CliException.failed("topic " + name + " does not exist"));
        for (int partition : wanted) {
            if (partition < 0 || partition >= count) {
                throw CliException.failed(
                        "topic " + name + " has no partition " + partition + ": it has 0 to " + (count - 1));
            }
        }
        topic = name;
        partitions = wanted.isEmpty()
                ? IntStream.range(0, count).toArray()
                : wanted.stream().mapToInt(p -> p).sorted().distinct().toArray();
        next = new long[partitions.length];
        ends = new long[partitions.length];
        start = from;
        lookedAt = 0;
        mayBeView = true;
        while (lookedAt < partitions.length && (partitions.length <= AT_ONCE || start.mayBeOutside())) {
            lookAtMore();
        }
        progress.close();
    }

    /** Finds out where the next partitions begin, end and are to be read from. */
    private void lookAtMore() {
        int from = lookedAt;
        lookedAt = Math.min(partitions.length, from + AT_ONCE);
        List<TopicPartition> some = names(IntStream.range(from, lookedAt));
        Map<TopicPartition, Long> beginnings = start.needsBeginning() ? source.beginningOffsets(some) : Map.of();
        lookForEnds(from, some);
        for (int i = from; i < lookedAt; i++) {
            next[i] = start(i, beginnings.getOrDefault(some.get(i - from), 0L));
        }
        if (start.kind() == StartOffset.Kind.FROM_END && mayBeView) {
            rewindInView(from, some);
        }
        progress.add(some.size());
    }

    /** A view's offsets have gaps, so subtracting from the end offset does not count its records. */
    private void rewindInView(int from, List<TopicPartition> some) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int i = 0; i < some.size(); i++) {
            offsets.put(some.get(i), ends[from + i]);
        }
        Map<TopicPartition, Long> rewound = source.rewindInViews(offsets, start.value());
        mayBeView = !rewound.isEmpty();
        for (int i = 0; i < some.size(); i++) {
            next[from + i] = rewound.getOrDefault(some.get(i), next[from + i]);
        }
    }

    private long start(int index, long beginning) {
        try {
            return start.in(beginning, ends[index]);
        } catch (IllegalArgumentException e) {
            throw CliException.failed("partition " + partitions[index] + ": " + e.getMessage(), e);
        }
    }

    private List<TopicPartition> names(IntStream indexes) {
        return indexes.mapToObj(i -> new TopicPartition(topic, partitions[i])).toList();
    }

    private void lookForEnds(int from, List<TopicPartition> some) {
        Map<TopicPartition, Long> found = source.endOffsets(some);
        for (int i = 0; i < some.size(); i++) {
            ends[from + i] = found.get(some.get(i));
        }
    }

    /**
     * Prints until told otherwise.
     *
     * @param max records to print; empty for no limit
     * @param exitAtEnd whether to end at what was the end of each partition when it was first looked at
     */
    void read(OptionalLong max, boolean exitAtEnd) {
        left = max.orElse(Long.MAX_VALUE);
        if (partitions.length <= AT_ONCE) {
            read(IntStream.range(0, partitions.length).toArray(), exitAtEnd, exitAtEnd);
            return;
        }
        for (int from = 0; left > 0 && from < partitions.length; from += AT_ONCE) {
            if (from == lookedAt) {
                lookAtMore();
            }
            readNews(from, Math.min(partitions.length, from + AT_ONCE), exitAtEnd);
        }
        progress.close();
        while (left > 0 && !exitAtEnd) {
            long beganNs = System.nanoTime();
            for (int from = 0; from < partitions.length; from += AT_ONCE) {
                lookForEnds(from, names(IntStream.range(from, Math.min(partitions.length, from + AT_ONCE))));
            }
            long tookNs = System.nanoTime() - beganNs;
            if (!readNews(0, partitions.length, false)) {
                rest(tookNs); // brokers have other work too
            }
        }
    }

    private static void rest(long forNs) {
        try {
            TimeUnit.NANOSECONDS.sleep(forNs);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Reads partitions from one index to another up to the ends that are known; returns whether there was anything to read. */
    private boolean readNews(int from, int to, boolean notBeyond) {
        boolean any = false;
        int index = from;
        while (left > 0 && index < to) {
            List<Integer> some = new ArrayList<>();
            for (; index < to && some.size() < AT_ONCE; index++) {
                if (next[index] < ends[index]) {
                    some.add(index);
                }
            }
            if (!some.isEmpty()) {
                any = true;
                progress.close();
                read(some.stream().mapToInt(i -> i).toArray(), true, notBeyond);
                some.forEach(i -> next[i] = source.position(new TopicPartition(topic, partitions[i])));
            }
        }
        return any;
    }

    /**
     * Reads some partitions.
     *
     * @param indexes of them, ascending
     * @param untilEnds whether to end when all are where they ended, or never
     * @param notBeyond whether to leave out what came later
     */
    private void read(int[] indexes, boolean untilEnds, boolean notBeyond) {
        List<TopicPartition> some = names(IntStream.of(indexes));
        source.assign(some);
        for (int i = 0; i < indexes.length; i++) {
            source.seek(some.get(i), next[indexes[i]]);
        }
        int atEnd = 0; // so many of the first ones are
        while (left > 0) {
            while (untilEnds && atEnd < indexes.length && source.position(some.get(atEnd)) >= ends[indexes[atEnd]]) {
                atEnd++;
            }
            if (untilEnds && atEnd == indexes.length) {
                break;
            }
            for (ConsumerRecord<byte[], byte[]> record : source.poll(POLL)) {
                if (left == 0) {
                    break;
                }
                if (!notBeyond || record.offset() < end(record.partition())) {
                    printer.print(record);
                    left--;
                }
            }
            printer.flush();
        }
    }

    private long end(int partition) {
        return ends[Arrays.binarySearch(partitions, partition)];
    }
}
