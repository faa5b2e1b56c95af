package io.braid.broker.shard.replica;

import io.braid.controller.Command.RecoverShard;
import io.braid.controller.ReplicaLog;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Chooses the leader of a shard whose ISR is empty. The chosen log has every committed entry that any replica still
 * has. A single replica can commit entries, so the comparison needs all logs. Pure.
 *
 * <ul>
 *   <li>Divergent logs need the last leader's epoch, or that leader's log on the newer branch. Otherwise it may have committed
 *       the older branch, and then lost its own epoch in a power failure. The shard then waits for an operator.
 *   <li>If the newest log has a gap, the best log without one copies its last entries, and leads. If no such log reaches past the gap, the
 *       newest leads after all, provided that it can tolerate the gap.
 *   <li>A missing log directory may be an unmounted disk. The shard waits for it, unless the last ISR member's log is whole.
 *   <li>If the only copy of the newest committed entries is gone, only an operator can let the shard continue.
 *   <li>Every election is a warning. Proving that nothing was lost would require the history of ISRs, flush modes and
 *       disks, which the metadata does not keep.
 * </ul>
 */
public final class LogComparison {
    private static final Comparator<ReplicaLog> BY_END = Comparator.comparing(
            ReplicaLog::end,
            Comparator.comparingInt(ReplicaLog.Epoch::leaderEpoch).thenComparingLong(ReplicaLog.Epoch::endLsn));

    private LogComparison() {}

    /**
     * The result of a comparison.
     *
     * @param election empty if the shard must wait
     * @param transfer the copy that may end the wait
     * @param reason an explanation for operators
     */
    public record Outcome(Optional<RecoverShard> election, Optional<Transfer> transfer, String reason) {}

    /** The copy of a log's last entries to another replica. */
    public record Transfer(int donorId, int receiverId) {}

    /** Returns whether the broker must compare the shard's logs, which is the task of the first running replica. */
    public static boolean isDue(ClusterImage image, ShardImage shard, int brokerId) {
        return shard.isr().isEmpty()
                && shard.replicas().stream()
                        .filter(id -> isRunning(image, id))
                        .findFirst()
                        .equals(Optional.of(brokerId));
    }

    /** Returns whether a broker is registered and not fenced. */
    public static boolean isRunning(ClusterImage image, int brokerId) {
        return image.broker(brokerId).filter(broker -> !broker.fenced()).isPresent();
    }

    /** Compares the logs that were reported for this version of the shard. */
    public static Outcome decide(ShardImage shard, Collection<ReplicaLog> reported) {
        List<ReplicaLog> logs = new ArrayList<>();
        List<Integer> missing = new ArrayList<>();
        for (int replica : shard.replicas()) {
            reported.stream()
                    .filter(log -> log.brokerId() == replica && log.shardVersion() == shard.version())
                    .findFirst()
                    .ifPresentOrElse(logs::add, () -> missing.add(replica));
        }
        if (!missing.isEmpty()) {
            return waiting("the logs of brokers " + missing + " are unavailable");
        }
        // Among equal logs, avoid the last ISR member, whose failure made the ISR empty.
        ReplicaLog best = logs.stream()
                .max(BY_END.thenComparing(log -> !log.hasGap() && !log.isMissing())
                        .thenComparing(log -> log.toleratedLsn() > 0)
                        .thenComparing(log -> !shard.adding().contains(log.brokerId()))
                        .thenComparing(log -> log.brokerId() != shard.lastKnownLeader()))
                .orElseThrow();
        List<Integer> unmounted = brokers(logs, ReplicaLog::isMissing);
        boolean lastIsWhole = logs.stream()
                .anyMatch(log -> log.brokerId() == shard.lastKnownLeader()
                        && log.loss() == ReplicaLog.Loss.NONE
                        && !log.hasGap());
        if (!unmounted.isEmpty() && !lastIsWhole) {
            return waiting(
                    "brokers " + unmounted + " have started without the log directory of the shard, which may hold"
                            + " acknowledged records; mount that disk or add it to log.dirs, and restart the broker");
        }
        // The commit LSN of another replica may belong to a branch that a forced election has discarded.
        List<Integer> emptied = brokers(
                logs,
                log -> (best.epochs().isEmpty() && log.loss() == ReplicaLog.Loss.CERTAIN)
                        || (log.brokerId() == shard.lastKnownLeader()
                                && log.removedEndLsn() > best.end().endLsn()));
        if (!emptied.isEmpty()) {
            return waiting("the shard's files were deleted, replaced or corrupted on brokers " + emptied
                    + ", and no other replica has all their records; stop the broker and put the files back");
        }
        // A leader has all entries committed before its epoch, so only a later leader can have committed a divergent
        // tail. That leader's own epoch may have been lost from every log. The current epoch has no leader.
        boolean endsInLastEpoch = best.end().leaderEpoch() == shard.leaderEpoch() - 1;
        // The last leader had all committed entries, so a tail that contradicts the rest of its log was never
        // committed.
        Optional<ReplicaLog> lastLeader = logs.stream()
                .filter(log -> log.brokerId() == shard.lastKnownLeader()
                        && (!log.hasGap() || log.toleratedLsn() > 0)
                        && best.contains(log))
                .findFirst();
        if (!endsInLastEpoch
                && !logs.stream()
                        .allMatch(log -> best.contains(log)
                                || lastLeader.filter(last -> last.replaces(log)).isPresent())) {
            return waiting("the logs diverge, and none has entries from the last leader");
        }
        Optional<ReplicaLog> whole = logs.stream().filter(log -> !log.hasGap()).max(BY_END);
        boolean tolerated = whole.map(log -> log.end().endLsn()).orElse(0L) < best.toleratedLsn();
        if (best.hasGap() && !tolerated) {
            return new Outcome(
                    Optional.empty(),
                    whole.map(log -> new Transfer(best.brokerId(), log.brokerId())),
                    "the newest log, on broker " + best.brokerId()
                            + ", has a gap, and no other log has its last entries");
        }
        List<Long> brokerEpochs = logs.stream().map(ReplicaLog::brokerEpoch).toList();
        return new Outcome(
                Optional.of(new RecoverShard(shard.id(), shard.version(), best.brokerId(), brokerEpochs)),
                Optional.empty(),
                "electing broker " + best.brokerId()
                        + ", which has the newest log; records that every replica lost cannot be detected");
    }

    private static Outcome waiting(String reason) {
        return new Outcome(Optional.empty(), Optional.empty(), reason);
    }

    private static List<Integer> brokers(List<ReplicaLog> logs, Predicate<ReplicaLog> test) {
        return logs.stream().filter(test).map(ReplicaLog::brokerId).toList();
    }
}
