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
 * Reads partitions of a topic and prints their records. Confined to one thread.
 *
 * <p>Up to {@link #CHUNK_SIZE} partitions are consumed together. A larger topic is processed in chunks of that size: the
 * reader looks up the offsets of one chunk and reads it before it starts the next, so the first record appears long
 * before all end offsets are known. After that, it polls the end offsets to find partitions with new records. An idle
 * partition therefore costs only 20 bytes: its number, position and end offset.
 */
final class TopicReader {

    static final int CHUNK_SIZE = 10_000;

    private static final Duration POLL = Duration.ofMillis(250);

    private final RecordSource source;
    private final RecordPrinter printer;
    private final Progress progress;
    private String topic = "";
    private StartOffset start = StartOffset.LATEST;
    private int scanned; // the partitions below this index have a position
    private int[] partitions = {}; // ascending
    private long[] next = {}; // the next offset to read, per partition
    private long[] ends = {}; // the last known end offset, per partition
    private boolean mayBeView;
    private long left; // the number of records left to print

    /**
     * Creates a reader.
     *
     * @param progress counts the scanned partitions; closed before records are printed
     */
    TopicReader(RecordSource source, RecordPrinter printer, Progress progress) {
        this.source = source;
        this.printer = printer;
        this.progress = progress;
    }

    /**
     * Selects the partitions to read and their start offset.
     *
     * @param wanted the partitions, or empty for all
     * @throws CliException if the topic, a partition or the offset does not exist
     */
    void assign(String name, List<Integer> wanted, StartOffset from) {
        int count =
                source.partitionCount(name).orElseThrow(() -> CliException.failed("topic " + name + " does not exist"));
        for (int partition : wanted) {
            if (partition < 0 || partition >= count) {
                throw CliException.failed("topic " + name + " has no partition " + partition
                        + ": its partitions are 0 to " + (count - 1));
            }
        }
        topic = name;
        partitions = wanted.isEmpty()
                ? IntStream.range(0, count).toArray()
                : wanted.stream().mapToInt(p -> p).sorted().distinct().toArray();
        next = new long[partitions.length];
        ends = new long[partitions.length];
        start = from;
        scanned = 0;
        mayBeView = true;
        while (scanned < partitions.length && (partitions.length <= CHUNK_SIZE || start.mayBeOutOfRange())) {
            scanNextChunk();
        }
        progress.close();
    }

    /** Looks up the end offsets and start positions of the next chunk of partitions. */
    private void scanNextChunk() {
        int from = scanned;
        scanned = Math.min(partitions.length, from + CHUNK_SIZE);
        List<TopicPartition> chunk = names(IntStream.range(from, scanned));
        Map<TopicPartition, Long> beginnings = start.needsBeginning() ? source.beginningOffsets(chunk) : Map.of();
        fetchEndOffsets(from, chunk);
        for (int i = from; i < scanned; i++) {
            next[i] = start(i, beginnings.getOrDefault(chunk.get(i - from), 0L));
        }
        if (start.kind() == StartOffset.Kind.FROM_END && mayBeView) {
            rewindInView(from, chunk);
        }
        progress.add(chunk.size());
    }

    /** Finds the start of the last records in a view, whose offsets have gaps that rule out a simple subtraction. */
    private void rewindInView(int from, List<TopicPartition> chunk) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (int i = 0; i < chunk.size(); i++) {
            offsets.put(chunk.get(i), ends[from + i]);
        }
        Map<TopicPartition, Long> rewound = source.rewindInViews(offsets, start.value());
        mayBeView = !rewound.isEmpty();
        for (int i = 0; i < chunk.size(); i++) {
            next[from + i] = rewound.getOrDefault(chunk.get(i), next[from + i]);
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

    private void fetchEndOffsets(int from, List<TopicPartition> chunk) {
        Map<TopicPartition, Long> found = source.endOffsets(chunk);
        for (int i = 0; i < chunk.size(); i++) {
            ends[from + i] = found.get(chunk.get(i));
        }
    }

    /**
     * Prints records until a limit is reached.
     *
     * @param max the number of records to print, or empty for no limit
     * @param exitAtEnd whether to stop at the end offset that each partition had when it was first scanned
     */
    void read(OptionalLong max, boolean exitAtEnd) {
        left = max.orElse(Long.MAX_VALUE);
        if (partitions.length <= CHUNK_SIZE) {
            read(IntStream.range(0, partitions.length).toArray(), exitAtEnd, exitAtEnd);
            return;
        }
        for (int from = 0; left > 0 && from < partitions.length; from += CHUNK_SIZE) {
            if (from == scanned) {
                scanNextChunk();
            }
            readNewRecords(from, Math.min(partitions.length, from + CHUNK_SIZE), exitAtEnd);
        }
        progress.close();
        while (left > 0 && !exitAtEnd) {
            long beganNs = System.nanoTime();
            for (int from = 0; from < partitions.length; from += CHUNK_SIZE) {
                fetchEndOffsets(from, names(IntStream.range(from, Math.min(partitions.length, from + CHUNK_SIZE))));
            }
            long tookNs = System.nanoTime() - beganNs;
            if (!readNewRecords(0, partitions.length, false)) {
                pause(tookNs); // limits the load on the brokers
            }
        }
    }

    private static void pause(long forNs) {
        try {
            TimeUnit.NANOSECONDS.sleep(forNs);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /** Reads the partitions in an index range to their known end offsets. Returns whether any had new records. */
    private boolean readNewRecords(int from, int to, boolean notBeyond) {
        boolean any = false;
        int index = from;
        while (left > 0 && index < to) {
            List<Integer> chunk = new ArrayList<>();
            for (; index < to && chunk.size() < CHUNK_SIZE; index++) {
                if (next[index] < ends[index]) {
                    chunk.add(index);
                }
            }
            if (!chunk.isEmpty()) {
                any = true;
                progress.close();
                read(chunk.stream().mapToInt(i -> i).toArray(), true, notBeyond);
                chunk.forEach(i -> next[i] = source.position(new TopicPartition(topic, partitions[i])));
            }
        }
        return any;
    }

    /**
     * Reads a chunk of partitions.
     *
     * @param indexes the indexes of the partitions, ascending
     * @param untilEnds whether to return once all partitions have reached their known end offsets
     * @param notBeyond whether to skip records beyond the known end offsets
     */
    private void read(int[] indexes, boolean untilEnds, boolean notBeyond) {
        List<TopicPartition> chunk = names(IntStream.of(indexes));
        source.assign(chunk);
        for (int i = 0; i < indexes.length; i++) {
            source.seek(chunk.get(i), next[indexes[i]]);
        }
        int atEnd = 0; // the partitions below this index have reached their end
        while (left > 0) {
            while (untilEnds && atEnd < indexes.length && source.position(chunk.get(atEnd)) >= ends[indexes[atEnd]]) {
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
