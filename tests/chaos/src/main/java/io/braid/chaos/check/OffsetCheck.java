package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the final offsets of a group against the transactions that committed offsets for it. Each transaction commits a greater
 * offset than the previous one, so the offset identifies the transaction.
 */
final class OffsetCheck implements MixCheck {

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        history.events("group-offsets").forEach(found -> check(history, found, anomalies));
    }

    private static void check(MixHistory history, Op.Event found, Anomalies anomalies) {
        String group = found.string("group");
        Map<Long, Long> committed = new TreeMap<>();
        Set<Long> aborted = new HashSet<>();
        for (Op.Event transaction : history.events("transaction")) {
            if (transaction.has("group") && transaction.string("group").equals(group)) {
                Outcome outcome = transaction.outcome();
                if (outcome == Outcome.FAIL) {
                    aborted.add(transaction.number("o"));
                } else if (outcome == Outcome.OK) {
                    for (long partition : transaction.numbers("k")) {
                        committed.merge(partition, transaction.number("o"), Math::max);
                    }
                }
            }
        }
        Map<Long, Long> stored = new HashMap<>();
        long[] partitions = found.numbers("k");
        long[] offsets = found.numbers("o");
        for (int i = 0; i < partitions.length; i++) {
            stored.put(partitions[i], offsets[i]);
            if (aborted.contains(offsets[i])) {
                anomalies.add(
                        Anomaly.ABORTED_READ,
                        describe(group, partitions[i], offsets[i]) + ", which belongs to an aborted transaction");
            }
        }
        committed.forEach((partition, offset) -> {
            long actual = stored.getOrDefault(partition, -1L);
            if (actual < offset) {
                anomalies.add(
                        Anomaly.LOST_COMMIT,
                        describe(group, partition, actual) + ", and a transaction committed " + offset);
            }
        });
    }

    private static String describe(String group, long partition, long offset) {
        return "group " + group + " ends with offset " + offset + " for partition " + partition;
    }
}
