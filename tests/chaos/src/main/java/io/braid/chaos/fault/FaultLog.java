package io.braid.chaos.fault;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/** Counts faults and records them in the history and the progress output. Used by one thread. */
public final class FaultLog {
    private final HistoryFile history;
    private final String process;
    private final Consumer<String> log;
    private final Map<Fault, Integer> done = new EnumMap<>(Fault.class);

    /** Creates a fault log that passes one line per fault to {@code log}. */
    public FaultLog(HistoryFile history, String process, Consumer<String> log) {
        this.history = history;
        this.process = process;
        this.log = log;
    }

    /** Returns the number of injections of each fault. */
    public Map<Fault, Integer> done() {
        return done;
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
