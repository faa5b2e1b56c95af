package io.braid.chaos.check;

import io.braid.chaos.history.Outcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that a conditional append is stored only at its required offset, and that at most one append succeeds per
 * offset.
 */
final class ConditionCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        Map<List<Object>, MixWrite> winners = new HashMap<>();
        for (MixWrite write : history.writes()) {
            if (write.ifEnd() < 0) {
                continue;
            }
            boolean misplaced = (write.offset() >= 0 && write.offset() != write.ifEnd())
                    || history.sightings.getOrDefault(write.value(), Map.of()).keySet().stream()
                            .anyMatch(sighting -> !sighting.origin().endsWith("@" + write.ifEnd()));
            if (misplaced) {
                anomalies.add(Anomaly.IGNORED_CONDITION, write + " required offset " + write.ifEnd());
            } else if (write.outcome() == Outcome.OK) {
                boolean beforeDeletion = history.deletion(write).isPresent();
                MixWrite rival = winners.put(List.of(write.topicPartition(), beforeDeletion, write.ifEnd()), write);
                if (rival != null) {
                    anomalies.add(Anomaly.IGNORED_CONDITION, write + " and " + rival + " both won the same offset");
                }
            }
        }
    }
}
