package io.braid.perf.replay;

import io.braid.perf.measure.Pages;
import io.braid.perf.wire.PlainFrames;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A connection that sends a cycle of pre-encoded requests, and checks the error code and offset of every batch. One
 * thread may send while another receives; neither allocates.
 */
final class ReplayProducer implements Closeable {
    /** The limit of an idempotent Kafka producer. */
    private static final int MAX_IN_FLIGHT = 5;

    /** The minimum size of the distinct values, so that the broker's branch predictor cannot learn them. */
    private static final int CYCLE_BYTES = 256 << 10;

    private final Assignment assignment;
    private final int recordsPerBatch;
    private final List<EncodedProduce> cycle = new ArrayList<>();

    /** The number of requests that write one batch to every partition. */
    private final int requestsPerPass;

    private final long[] startOffsets;
    private final long[] nextOffsets;
    private final PlainFrames frames;
    private long sent;

    ReplayProducer(Assignment assignment, RequestShape shape) throws IOException {
        this.assignment = assignment;
        recordsPerBatch = shape.records();
        List<TopicPartition> partitions = assignment.topicPartitions();
        requestsPerPass = (partitions.size() + shape.batches() - 1) / shape.batches();
        long producerId = assignment.newProducerId();
        JsonValues values = new JsonValues(partitions.get(0).partition());
        long passBytes = (long) partitions.size() * shape.records() * shape.valueBytes();
        for (long bytes = 0; bytes < CYCLE_BYTES; bytes += passBytes) {
            Pages.of(partitions.size(), shape.batches(), partitions::get)
                    .forEach(some -> cycle.add(new EncodedProduce(some, producerId, shape, values)));
        }
        startOffsets = assignment.endOffsets();
        nextOffsets = startOffsets.clone();
        frames = new PlainFrames(assignment.leader());
    }

    /** Sends at full speed until the deadline or the size is reached, and waits for all responses. */
    Traffic flood(long deadlineNs, long maxBytes) throws IOException {
        long requests = 0;
        long records = 0;
        long bytes = 0;
        int inFlight = 0;
        do {
            bytes += send();
            requests++;
            if (++inFlight == MAX_IN_FLIGHT) {
                records += receive();
                inFlight--;
            }
        } while (bytes < maxBytes && System.nanoTime() - deadlineNs < 0);
        for (; inFlight > 0; inFlight--) {
            records += receive();
        }
        return new Traffic(requests, records, bytes);
    }

    /** Sends the next request and returns its size. */
    int send() throws IOException {
        int sequence = (int) (sent / requestsPerPass * recordsPerBatch) & Integer.MAX_VALUE;
        ByteBuffer frame = cycle.get((int) (sent++ % cycle.size())).withSequence(sequence);
        frames.send(frame);
        return frame.limit();
    }

    /** Waits for the next response and returns the number of records that it acknowledges. */
    int receive() throws IOException {
        ByteBuffer in = frames.receive();
        skip(in, Integer.BYTES); // The correlation id.
        skipTags(in);
        length(in); // One topic.
        skip(in, length(in)); // Its name.
        int batches = length(in);
        for (int i = 0; i < batches; i++) {
            int partition = in.getInt();
            assignment.requireSuccess(partition, in.getShort());
            assignment.requireOffset(partition, in.getLong(), nextOffsets[partition]);
            nextOffsets[partition] += recordsPerBatch;
            skip(in, 2 * Long.BYTES); // The log append time and the log start offset.
            length(in); // No record errors.
            skip(in, length(in)); // The error message.
            skipTags(in);
        }
        return batches * recordsPerBatch;
    }

    /** Checks that each partition ends after its last acknowledged record. */
    void verifyEndOffsets() throws IOException {
        long[] ends = assignment.endOffsets();
        for (int partition : assignment.partitions()) {
            assignment.requireOffset(partition, ends[partition], nextOffsets[partition]);
        }
    }

    /** Opens a consumer of the records that were acknowledged so far. */
    ReplayConsumer consumer() throws IOException {
        return new ReplayConsumer(assignment, startOffsets, nextOffsets.clone());
    }

    /** Reads the length of a compact string or array; null counts as empty. */
    private static int length(ByteBuffer in) {
        return Math.max(0, ByteUtils.readUnsignedVarint(in) - 1);
    }

    private static void skipTags(ByteBuffer in) {
        for (int tags = ByteUtils.readUnsignedVarint(in); tags > 0; tags--) {
            ByteUtils.readUnsignedVarint(in);
            skip(in, ByteUtils.readUnsignedVarint(in));
        }
    }

    private static void skip(ByteBuffer in, int bytes) {
        in.position(in.position() + bytes);
    }

    @Override
    public void close() throws IOException {
        frames.close();
    }
}
