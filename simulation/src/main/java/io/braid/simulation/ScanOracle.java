package io.braid.simulation;

import io.braid.log.read.LogOffsets;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Compares the responses of a scan with the committed log and the outcomes of transactions. */
record ScanOracle(SimCluster cluster, boolean committed) {
    private static final String COMPLETE = "a scan returns every batch once";

    private record Returned(int partition, long baseOffset, ScannedBatches.Kind kind) {}

    /** @param partitions the selected partitions that the response does not list as moved */
    void check(Uuid topicId, RangeSet partitions, ShardPosition from, ScanFetchResponse.Shard response) {
        ShardOracle shard = cluster.oracle.shard(from.shard());
        if (shard.lost()) {
            return;
        }
        LogOffsets offsets = Lsns.offsets(shard.committed());
        long to = response.next().offset();
        if (response.truncated() || to > offsets.of(Lsns.end(shard.committed()))) {
            throw Oracle.violation(COMPLETE, "a scan from %s left the committed log at %s", from, response.next());
        }
        Deque<Returned> returned = new ArrayDeque<>();
        response.batches()
                .forEach((partition, kind, firstOffset, batch) ->
                        returned.add(new Returned(partition, BatchHeader.baseOffset(batch, 0), kind)));
        for (LogEntry batch : Lsns.batches(shard.committed(), offsets, from.offset(), to)) {
            if (batch.topicPartition().topicId().equals(topicId) && partitions.contains(batch.partition())) {
                Returned next = returned.peek();
                if (next != null && next.partition() == batch.partition() && next.baseOffset() == batch.offset()) {
                    checkKind(batch, returned.remove().kind());
                } else if (batch.lastOffset() >= cluster.oracle.moves().logStart(batch.topicPartition())) {
                    throw Oracle.violation(COMPLETE, "%s was skipped", batch);
                }
            }
        }
        if (!returned.isEmpty()) {
            throw Oracle.violation(COMPLETE, "unexpected %s in a scan from %s", returned.peek(), from);
        }
    }

    private void checkKind(LogEntry batch, ScannedBatches.Kind kind) {
        cluster.tally.count("scanned batches");
        if ((committed && kind == ScannedBatches.Kind.UNSTABLE)
                || cluster.oracle.transactions().isSplit(batch)) {
            return;
        }
        boolean abortable = committed
                && BatchHeader.isTransactional(batch.payload(), 0)
                && !BatchHeader.isControl(batch.payload(), 0);
        Optional<Boolean> readable = abortable ? cluster.oracle.transactions().outcome(batch) : Optional.of(true);
        if (!readable.equals(Optional.of(kind == ScannedBatches.Kind.READABLE))) {
            throw Oracle.violation("a scan marks aborted and open batches", "%s was returned as %s", batch, kind);
        }
    }
}
