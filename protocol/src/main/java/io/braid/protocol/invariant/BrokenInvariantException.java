package io.braid.protocol.invariant;

/** Reports state that only a defect in Braid can cause. */
public final class BrokenInvariantException extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    BrokenInvariantException(String message) {
        super(message);
    }
}
