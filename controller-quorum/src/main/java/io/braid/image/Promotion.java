package io.braid.image;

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

    /** The phases in order. Only {@link #FENCING} can return to the previous phase. The ids are persisted. */
    public enum Phase {
        /** The link keeps copying until no partition lags or has an open transaction. */
        WAITING(0),
        /** The topics stop accepting copies, and the driver compares them with the source again. */
        FENCING(1),
        /** The driver aborts open transactions, syncs offsets once more, and makes the topics writable. */
        FINISHING(2),
        DONE(3);

        private final byte id;

        Phase(int id) {
            this.id = (byte) id;
        }

        public byte id() {
            return id;
        }

        /**
         * Returns the phase with the given id.
         *
         * @throws IllegalArgumentException if the id is unknown
         */
        public static Phase of(byte id) {
            for (Phase each : values()) {
                if (each.id == id) {
                    return each;
                }
            }
            throw new IllegalArgumentException("promotion phase " + id);
        }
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
