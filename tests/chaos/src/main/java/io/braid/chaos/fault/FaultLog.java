package io.braid.chaos.fault;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Counts faults and records them in the history and the progress output. Used by one thread.
 *
 * @param done the number of injections of each fault
 */
public record FaultLog(HistoryFile history, String process, Consumer<String> log, Map<Fault, Integer> done) {

    public FaultLog(HistoryFile history, String process, Consumer<String> log) {
        this(history, process, log, new EnumMap<>(Fault.class));
    }

    /** Records the start of a fault. */
    void note(Step step, String description) {
        done.merge(step.fault(), 1, Integer::sum);
        note(description);
    }

    public void note(String description) {
        history.note(Op.Note.Kind.FAULT, process, description);
        log.accept(String.format(Locale.ROOT, "%7.1f s  %s", history.nowMs() / 1000.0, description));
    }

    /** Records that the cluster did not recover, which is an anomaly. */
    public void stuck(String description) {
        history.stuck(process, description);
        log.accept("stuck: " + description);
    }
}
