package io.braid.simulation;

import io.braid.simulation.ClientMessages.Produce;
import io.braid.simulation.ClientMessages.Route;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * An idempotent producer for one partition that keeps several batches in flight and retries each until it is
 * acknowledged. Every acknowledgment is checked against the committed log. The first batch is sent alone, because a
 * broker accepts any sequence from an unknown producer.
 */
final class ModelProducer {
    private static final long BACKOFF_MS = 80;

    /** Builds a producer's batches. */
    interface BatchFactory {
        ByteBuffer build(long producerId, int firstSequence, int count, long timestampMs);
    }

    private static final class Batch {
        final int sequence;
        final ByteBuffer bytes;
        boolean acknowledged;

        Batch(int sequence, ByteBuffer bytes) {
            this.sequence = sequence;
            this.bytes = bytes;
        }
    }

    private final SimCluster cluster;
    private final SimClient client;
    private final long producerId;
    private final Partition partition;
    private final BatchFactory batches;
    private final int maxInFlight;
    private final long paceMs;
    private final Deque<Batch> unacknowledged = new ArrayDeque<>();
    private int nextSequence;
    private int acknowledged;

    ModelProducer(SimCluster cluster, SimClient client, long producerId, Partition partition, BatchFactory batches) {
        this.cluster = cluster;
        this.client = client;
        this.producerId = producerId;
        this.partition = partition;
        this.batches = batches;
        this.maxInFlight = (int) cluster.chance.between(1, 5);
        this.paceMs = cluster.chance.between(150, 1_200);
    }

    void start() {
        client.after(cluster.chance.between(1, paceMs), this::next);
    }

    Partition partition() {
        return partition;
    }

    /** Returns whether the cluster still owes this producer an acknowledgment. */
    boolean waits() {
        return !idle() && cluster.oracle.shardOf(partition).knowsAllBatches(partition, producerId);
    }

    boolean idle() {
        return unacknowledged.isEmpty();
    }

    private void next() {
        int allowed = acknowledged == 0 ? 1 : maxInFlight;
        if (unacknowledged.size() < allowed && cluster.writing()) {
            int records = (int) cluster.chance.between(1, 3);
            Batch batch =
                    new Batch(nextSequence, batches.build(producerId, nextSequence, records, client.clock.wallMs()));
            nextSequence += records;
            unacknowledged.add(batch);
            send(batch);
        }
        client.after(cluster.chance.between(1, paceMs), this::next);
    }

    private void send(Batch batch) {
        if (batch.acknowledged) {
            return;
        }
        Route route = client.route(partition);
        if (route.leader() < 0) {
            client.refresh();
            retry(batch);
            return;
        }
        client.produce(
                route.leader(),
                new Produce(partition, batch.bytes, Optional.empty()),
                response -> {
                    client.learn(partition, response.hint());
                    if (response.error() == Errors.NONE) {
                        onAcknowledged(batch, response.baseOffset());
                    } else {
                        onError(batch, response.error());
                    }
                },
                () -> onError(batch, Errors.REQUEST_TIMED_OUT));
    }

    private void onError(Batch batch, Errors error) {
        switch (error) {
            case INVALID_PRODUCER_EPOCH, CORRUPT_MESSAGE, UNKNOWN_SERVER_ERROR ->
                throw Oracle.violation(
                        "each record is written once, in order",
                        "producer %d of %s received %s for sequence %d",
                        producerId,
                        partition,
                        error,
                        batch.sequence);
            default -> {
                client.refresh();
                retry(batch);
            }
        }
    }

    private void retry(Batch batch) {
        client.after(cluster.chance.between(BACKOFF_MS / 2, BACKOFF_MS * 2), () -> send(batch));
    }

    private void onAcknowledged(Batch batch, long offset) {
        batch.acknowledged = true;
        acknowledged++;
        cluster.tally.count("batches acknowledged");
        cluster.oracle.onAcknowledged(partition, producerId, batch.sequence, offset);
        while (!unacknowledged.isEmpty() && unacknowledged.peek().acknowledged) {
            unacknowledged.poll();
        }
    }

    @Override
    public String toString() {
        return "producer " + producerId + " of " + partition + " with "
                + (idle() ? "nothing" : "sequence " + unacknowledged.peek().sequence) + " unacknowledged";
    }
}
