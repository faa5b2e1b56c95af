package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks the share groups. A repeated or late delivery alone is legal. Workers reject such records, and only a resulting
 * dead letter proves that a queue has undone an acknowledgment or broken the order of a key.
 */
final class QueueCheck implements MixCheck {
    /** An action that some worker of a group took for a value. */
    private record Action(String group, long value, String name) {}

    @Override
    public void check(MixHistory history, Anomalies anomalies) {
        Set<Action> actions = new HashSet<>();
        for (Op.Event delivery : history.events("deliver")) {
            List<String> values = delivery.strings("v");
            List<String> names = delivery.strings("actions");
            for (int i = 0; i < values.size(); i++) {
                long value = Value.parse(values.get(i));
                actions.add(new Action(delivery.string("group"), value, names.get(i)));
                checkDelivery(history, delivery, value, anomalies);
            }
        }
        for (Op.Event letters : history.events("dead-letters")) {
            checkRejected(letters, actions, anomalies);
            checkFinished(history, letters, actions, anomalies);
        }
    }

    private static void checkDelivery(MixHistory history, Op.Event delivery, long value, Anomalies anomalies) {
        String received =
                delivery.process() + " received value " + Value.text(value) + " at " + delivery.atMs() + " ms";
        MixWrite write = history.write(value).orElse(null);
        if (write == null) {
            anomalies.add(Anomaly.FABRICATED, received + ", which was never sent");
        } else if (history.isAborted(write)) {
            anomalies.add(Anomaly.ABORTED_READ, received + ", and its transaction was aborted");
        } else if (history.isOpenAt(write, delivery.atMs())) {
            anomalies.add(Anomaly.UNCOMMITTED_READ, received + ", before the producer requested the commit");
        } else if (delivery.atMs() < write.dueMs()) {
            anomalies.add(Anomaly.EARLY_DELIVERY, received + ", but it was delayed beyond " + write.dueMs() + " ms");
        }
    }

    private static void checkRejected(Op.Event letters, Set<Action> actions, Anomalies anomalies) {
        String group = letters.string("group");
        for (String text : letters.strings("rejected")) {
            long value = Value.parse(text);
            if (actions.contains(new Action(group, value, "reject-confirmed"))) {
                anomalies.add(
                        Anomaly.LOST_ACKNOWLEDGMENT,
                        group + " still offered value " + text + " after it had confirmed an accept");
            } else if (actions.contains(new Action(group, value, "reject-passed"))) {
                anomalies.add(
                        Anomaly.KEY_DISORDER,
                        group + " still offered value " + text + " after a later record with its key");
            } else if (!actions.contains(new Action(group, value, "reject"))) {
                anomalies.add(
                        Anomaly.FABRICATED,
                        group + " has a dead letter for value " + text + ", which no worker rejected");
            }
        }
    }

    /** Skips the records that may have been deleted, because a retry can also store them twice. */
    private static void checkFinished(MixHistory history, Op.Event letters, Set<Action> actions, Anomalies anomalies) {
        String group = letters.string("group");
        List<String> prefixes = letters.strings("prefixes");
        Map<Long, Long> counts = Stream.concat(
                        letters.strings("rejected").stream(), letters.strings("exhausted").stream())
                .collect(Collectors.groupingBy(Value::parse, Collectors.counting()));
        for (MixWrite write : history.writes()) {
            if (history.keptUntilMs(write) <= letters.atMs()
                    || prefixes.stream().noneMatch(write.topic()::startsWith)) {
                continue;
            }
            long count = counts.getOrDefault(write.value(), 0L);
            if (count > 1) {
                anomalies.add(Anomaly.DOUBLED_DEAD_LETTER, group + " has " + count + " dead letters for " + write);
            } else if (count == 0
                    && write.outcome() == Outcome.OK
                    && history.isCommitted(write)
                    && !actions.contains(new Action(group, write.value(), "accept"))) {
                anomalies.add(Anomaly.UNFINISHED_RECORD, group + " neither accepted nor dead-lettered " + write);
            }
        }
    }
}
