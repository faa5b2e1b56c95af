package io.braid.image.link;

import io.braid.image.config.TopicScope;
import java.util.List;
import java.util.Objects;

/**
 * A request to make mirrored topics writable, and its progress.
 *
 * @param id the metadata version at which the promotion started
 * @param forced whether the promotion proceeds without the source
 * @param step increases with every change, so that the controller can reject the commands of a stale driver
 * @param report sentences that describe data that may be missing; empty if the copy is complete
 */
public record Promotion(long id, TopicScope scope, boolean forced, Phase phase, int step, List<String> report) {
    public Promotion {
        Objects.requireNonNull(scope);
        Objects.requireNonNull(phase);
        report = List.copyOf(report);
    }

    /** The phases in order. Only {@link #FENCING} can return to the previous phase. */
    public enum Phase {
        /** The link keeps copying until no partition lags or has an open transaction. */
        WAITING,
        /** The topics stop accepting copies, and the driver compares them with the source again. */
        FENCING,
        /** The driver aborts open transactions, syncs offsets once more, and makes the topics writable. */
        FINISHING,
        DONE
    }

    public boolean done() {
        return phase == Phase.DONE;
    }

    public Promotion next(Phase now, List<String> newReport) {
        return new Promotion(id, scope, forced, now, step + 1, newReport);
    }

    public Promotion force() {
        return forced ? this : new Promotion(id, scope, true, phase, step + 1, report);
    }
}
