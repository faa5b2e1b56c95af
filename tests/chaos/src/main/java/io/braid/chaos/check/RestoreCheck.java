package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Checks the state of a restored cluster before clients use it, and that it then accepts writes. See {@link Rollback}. */
final class RestoreCheck {
    private final Anomalies anomalies;
    private final Map<String, Long> ends = new HashMap<>();
    private final Set<Integer> unwritten = new TreeSet<>();
    private String mainTopic;
    private boolean awaitsCommit;

    RestoreCheck(Anomalies anomalies) {
        this.anomalies = anomalies;
    }

    void onEvent(Op.Event event) {
        switch (event.kind()) {
            case "point" -> {
                mainTopic = event.string("topic");
                awaitsCommit = true;
            }
            case "partition" -> onPartition(event);
            case "group" -> onGroup(event);
            default -> throw new IllegalArgumentException("unknown event " + event);
        }
    }

    private void onPartition(Op.Event event) {
        ends.put(partition(event), event.number("o"));
        if (event.string("topic").equals(mainTopic)) {
            unwritten.add(event.partition());
        }
        if (event.number("stable") < event.number("o")) {
            anomalies.add(
                    Anomaly.OPEN_TRANSACTION,
                    partition(event) + " has an open transaction at offset " + event.number("stable"));
        }
    }

    private void onGroup(Op.Event event) {
        long end = ends.getOrDefault(partition(event), 0L);
        if (event.number("o") > end) {
            anomalies.add(
                    Anomaly.OFFSET_AHEAD,
                    event.string("g") + " has offset " + event.number("o") + " in " + partition(event)
                            + ", which ends at " + end);
        }
    }

    void onSend(Op.Send send) {
        if (send.outcome() == Outcome.OK) {
            unwritten.remove(send.partition());
        }
    }

    void onTransaction(Op.Transaction transaction) {
        awaitsCommit &= transaction.outcome() != Outcome.OK;
    }

    /** Reports the missing writes. Call once, after the last line of the history. */
    void finish() {
        if (!unwritten.isEmpty()) {
            anomalies.add(Anomaly.NOT_RECOVERED, "partitions " + unwritten + " accepted no record after the restore");
        }
        if (awaitsCommit) {
            anomalies.add(Anomaly.NOT_RECOVERED, "no transaction committed after the restore");
        }
    }

    private static String partition(Op.Event event) {
        return event.string("topic") + "-" + event.number("k");
    }
}
