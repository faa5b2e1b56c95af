package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import io.braid.simulation.ClientMessages.Fetch;
import io.braid.simulation.ClientMessages.Fetched;
import io.braid.simulation.ClientMessages.Route;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/**
 * Consumes one partition from the beginning and checks every offset against the committed log. With read_committed, it
 * filters aborted transactions as Kafka's clients do.
 */
final class ModelConsumer {
    private static final long IDLE_MS = 400;
    private static final long BACKOFF_MS = 100;
    private static final int SEEK_PERCENT = 4;
    private static final int MAX_SEEK = 12;

    private final SimCluster cluster;
    private final SimClient client;
    private final Partition partition;
    private final boolean committed;
    private long position;
    /** Whether the position may be within a batch, after a seek or a reset to the log start offset. */
    private boolean skipped;

    ModelConsumer(SimCluster cluster, SimClient client, Partition partition, boolean committed) {
        this.cluster = cluster;
        this.client = client;
        this.partition = partition;
        this.committed = committed;
    }

    void start() {
        client.after(cluster.chance.between(1, IDLE_MS), this::fetch);
    }

    void startAt(long offset) {
        position = offset;
        skipped = true;
        start();
    }

    /** Returns the unmet condition, if the consumer must reach the end of its partition and has not. */
    Optional<String> missing() {
        ShardOracle shard = cluster.oracle.shardOf(partition);
        long end = shard.nextOffset(partition);
        boolean guaranteed = !shard.lost()
                && !cluster.oracle.deleted(partition.topicId())
                && !(committed && cluster.oracle.transactions().mayHang(partition));
        return guaranteed && position < end
                ? Optional.of("a consumer of " + partition + " at " + end + ", not " + position)
                : Optional.empty();
    }

    Partition partition() {
        return partition;
    }

    /** Whether the isolation level is read_committed. */
    boolean isReadCommitted() {
        return committed;
    }

    /** The next offset to read. */
    long position() {
        return position;
    }

    private void fetch() {
        if (topicDeleted()) {
            return;
        }
        if (!cluster.healed() && cluster.chance.percent(SEEK_PERCENT)) {
            position = cluster.chance.between(Math.max(0, position - MAX_SEEK), position);
            skipped = true;
        }
        Route route = client.route(partition);
        if (route.leader() < 0) {
            client.refresh();
            client.after(BACKOFF_MS, this::fetch);
            return;
        }
        client.fetch(
                route.leader(),
                new Fetch(partition, route.leaderEpoch(), position, committed, client.fetchLimit()),
                this::onFetched,
                () -> {
                    client.refresh();
                    client.after(BACKOFF_MS, this::fetch);
                });
    }

    private void check(Fetched response) {
        AbortFilter filter = new AbortFilter(response.aborted());
        for (LogEntry batch : response.batches()) {
            boolean passes = filter.passes(batch);
            if (BatchHeader.isTransactional(batch.payload(), 0) && !BatchHeader.isControl(batch.payload(), 0)) {
                cluster.oracle.transactions().onRead(partition, batch, passes);
            }
        }
    }

    private boolean topicDeleted() {
        return cluster.oracle.topic(partition.topicId()) != null && cluster.oracle.deleted(partition.topicId());
    }

    private void onFetched(Fetched response) {
        if (topicDeleted()) {
            return;
        }
        client.learn(partition, response.hint());
        if (response.error() == Errors.OFFSET_OUT_OF_RANGE && response.logStart() > position) {
            position = response.logStart();
            skipped = true;
            client.after(1, this::fetch);
            return;
        }
        if (response.error() == Errors.OFFSET_OUT_OF_RANGE
                && !cluster.oracle.shardOf(partition).lost()) {
            throw Oracle.violation(
                    "consumers see committed records only", "%s: offset %d is out of range", partition, position);
        }
        if (response.error() != Errors.NONE) {
            client.refresh();
            client.after(BACKOFF_MS, this::fetch);
            return;
        }
        if (committed) {
            check(response);
        }
        for (LogEntry batch : response.batches()) {
            boolean afterGap = batch.isCopy()
                    && batch.offset() > position
                    && cluster.oracle
                            .shardOf(partition)
                            .batches(partition, position, batch.offset())
                            .isEmpty();
            boolean fits = batch.offset() == position || afterGap || (batch.offset() < position && skipped);
            skipped = false;
            if (!fits && !cluster.oracle.shardOf(partition).lost()) {
                throw Oracle.violation(
                        "consumers see committed records only",
                        "%s: read %s, but expected offset %d",
                        partition,
                        batch,
                        position);
            }
            cluster.oracle.onRead(partition, batch);
            position = batch.lastOffset() + 1;
        }
        client.after(response.batches().isEmpty() ? IDLE_MS : 1, this::fetch);
    }
}
