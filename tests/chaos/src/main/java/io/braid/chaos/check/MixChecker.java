package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs the checks of the feature mix. A new feature adds its {@link MixCheck} to {@link #CHECKS}. */
final class MixChecker {
    private static final List<MixCheck> CHECKS = List.of(
            new RecordCheck(),
            new PollCheck(),
            new DurabilityCheck(),
            new SendOrderCheck(),
            new CompactionCheck(),
            new ConditionCheck(),
            new DeletionCheck(),
            new OffsetCheck(),
            new QueueCheck());

    final MixHistory history = new MixHistory();

    /** Runs all checks. Returns the event counts by kind and the numbers of expired and compacted records. */
    Map<String, Long> check(Anomalies anomalies) {
        history.complete();
        CHECKS.forEach(check -> check.check(history, anomalies));
        Map<String, Long> counts = new TreeMap<>(history.counts);
        for (MixWrite write : history.writes()) {
            if (isRemoved(write) && (write.keptMs() >= 0 || !write.key().isEmpty())) {
                counts.merge(write.key().isEmpty() ? "expired" : "compacted", 1L, Long::sum);
            }
        }
        return counts;
    }

    private boolean isRemoved(MixWrite write) {
        return write.outcome() == Outcome.OK
                && history.isCommitted(write)
                && !history.finalReads.isEmpty()
                && !history.isInFinalRead(write);
    }
}
