package io.braid.cli.consume;

import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Progress;
import io.braid.cli.offsets.StartOffset;
import io.braid.client.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * Reads partitions without a group and prints their records. Confined to one thread.
 *
 * <p>Up to {@link #CHUNK_SIZE} partitions are consumed together. More are processed in chunks of that size: the
 * reader looks up the offsets of one chunk and reads it before it starts the next, so the first record appears long
 * before all end offsets are known. {@link ScanReader} then follows wide topics. Where scans are
 * unavailable, as on Apache Kafka or for many narrow topics, this reader polls the end offsets instead.
 */
final class TopicReader {

    static final int CHUNK_SIZE = 10_000;

    private static final Duration POLL = Duration.ofMillis(250);

    private final RecordSource source;
    private final RecordOutput output;
    private final Progress progress;
    private PartitionList partitions;
    private ReadRange range;
    private int scanned; // the partitions below this index have a position
    private OffsetArray next; // the next offset to read, per partition
    private OffsetArray ends; // the last known end offset, per partition
    private boolean mayBeView;

    /**
     * Creates a reader.
     *
     * @param progress counts the scanned partitions; closed before records are printed
     */
    TopicReader(RecordSource source, RecordOutput output, Progress progress) {
        this.source = source;
        this.output = output;
        this.progress = progress;
    }

    /**
     * Selects the partitions to read and their range.
     *
     * @throws CliException if the start offset does not exist
     */
    void assign(PartitionList selected, ReadRange wanted) {
        partitions = selected;
        range = wanted;
        next = new OffsetArray(partitions.size());
        ends = new OffsetArray(partitions.size());
        scanned = 0;
        mayBeView = true;
        while (scanned < partitions.size()
                && (partitions.size() <= CHUNK_SIZE || range.start().mayBeOutOfRange())) {
            scanNextChunk();
        }
        progress.close();
    }

    /** Looks up the end offsets and start positions of the next chunk of partitions. */
    private void scanNextChunk() {
        int from = scanned;
        scanned = Math.min(partitions.size(), from + CHUNK_SIZE);
        List<TopicPartition> chunk = partitions.get(IntStream.range(from, scanned));
        StartOffset start = range.start();
        Map<TopicPartition, Long> beginnings = start.needsBeginning() ? source.beginningOffsets(chunk) : Map.of();
        fetchEndOffsets(from, chunk);
        Map<TopicPartition, Long> atTime = range.fromMs().isPresent()
                ? source.offsetsAt(chunk, range.fromMs().getAsLong())
                : Map.of();
        for (int i = from; i < scanned; i++) {
            TopicPartition partition = chunk.get(i - from);
            next.set(i, atTime.getOrDefault(partition, start(i, beginnings.getOrDefault(partition, 0L))));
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
            offsets.put(chunk.get(i), ends.get(from + i));
        }
        Map<TopicPartition, Long> rewound =
                source.rewindInViews(offsets, range.start().value());
        mayBeView = partitions.hasSeveralTopics() || !rewound.isEmpty();
        for (int i = 0; i < chunk.size(); i++) {
            next.set(from + i, rewound.getOrDefault(chunk.get(i), next.get(from + i)));
        }
    }

    private long start(int index, long beginning) {
        try {
            return range.start().in(beginning, ends.get(index));
        } catch (IllegalArgumentException e) {
            TopicPartition partition = partitions.get(index);
            String topic = partitions.hasSeveralTopics() ? " of " + partition.topic() : "";
            throw CliException.failed("partition " + partition.partition() + topic + ": " + e.getMessage(), e);
        }
    }

    private void fetchEndOffsets(int from, List<TopicPartition> chunk) {
        Map<TopicPartition, Long> found = range.ends(source, chunk);
        for (int i = 0; i < chunk.size(); i++) {
            ends.set(from + i, found.get(chunk.get(i)));
        }
    }

    /**
     * Prints records until a limit is reached.
     *
     * @param exitAtEnd whether to stop at the end offset that each partition had when it was first scanned
     */
    void read(boolean exitAtEnd) {
        if (partitions.size() <= CHUNK_SIZE) {
            read(IntStream.range(0, partitions.size()).toArray(), exitAtEnd, exitAtEnd);
            return;
        }
        for (int from = 0; output.hasRoom() && from < partitions.size(); from += CHUNK_SIZE) {
            if (from == scanned) {
                scanNextChunk();
            }
            readNewRecords(from, Math.min(partitions.size(), from + CHUNK_SIZE), exitAtEnd);
        }
        progress.close();
        while (output.hasRoom() && !exitAtEnd) {
            long beganNs = System.nanoTime();
            for (int from = 0; from < partitions.size(); from += CHUNK_SIZE) {
                fetchEndOffsets(
                        from, partitions.get(IntStream.range(from, Math.min(partitions.size(), from + CHUNK_SIZE))));
            }
            long tookNs = System.nanoTime() - beganNs;
            if (!readNewRecords(0, partitions.size(), false)) {
                KafkaFutures.pause(TimeUnit.NANOSECONDS.toMillis(tookNs)); // limits the load on the brokers
            }
        }
    }

    /** Stops fetching the last chunk. */
    void unassign() {
        source.assign(List.of());
    }

    /** Returns whether a record follows those that a read to the end has printed. */
    boolean isUnread(ConsumerRecord<byte[], byte[]> record) {
        return record.offset() >= ends.get(partitions.indexOf(record.topicPartition()));
    }

    /** Reads the partitions in an index range to their known end offsets. Returns whether any had new records. */
    private boolean readNewRecords(int from, int to, boolean notBeyond) {
        boolean any = false;
        int index = from;
        while (output.hasRoom() && index < to) {
            List<Integer> chunk = new ArrayList<>();
            for (; index < to && chunk.size() < CHUNK_SIZE; index++) {
                if (next.get(index) < ends.get(index)) {
                    chunk.add(index);
                }
            }
            if (!chunk.isEmpty()) {
                any = true;
                progress.close();
                read(chunk.stream().mapToInt(i -> i).toArray(), true, notBeyond);
                chunk.forEach(i -> next.set(i, source.position(partitions.get(i))));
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
        List<TopicPartition> chunk = partitions.get(IntStream.of(indexes));
        source.assign(chunk);
        for (int i = 0; i < indexes.length; i++) {
            source.seek(chunk.get(i), next.get(indexes[i]));
        }
        int atEnd = 0; // the partitions below this index have reached their end
        while (output.hasRoom()) {
            while (untilEnds
                    && atEnd < indexes.length
                    && source.position(chunk.get(atEnd)) >= ends.get(indexes[atEnd])) {
                atEnd++;
            }
            if (untilEnds && atEnd == indexes.length) {
                break;
            }
            for (ConsumerRecord<byte[], byte[]> record : source.poll(POLL)) {
                if (!notBeyond || !isUnread(record)) {
                    output.offer(record);
                }
            }
            output.flush();
        }
    }
}
