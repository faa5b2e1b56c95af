package io.braid.broker.queue.core;

import java.util.Set;

/** Reports that a batch was not sent, because some of its records are dead letters that would circulate between groups. */
public final class CircularLettersException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient Set<Long> offsets;

    public CircularLettersException(Set<Long> offsets) {
        super("dead letters would circulate", null, false, false);
        this.offsets = Set.copyOf(offsets);
    }

    boolean includes(long offset) {
        return offsets.contains(offset);
    }
}
