package io.braid.simulation;

/** Thrown when an invariant is violated. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    public Violation(String invariant, String detail) {
        super(invariant + ": " + detail);
        this.invariant = invariant;
    }

    /** Returns the name of the invariant. */
    public String invariant() {
        return invariant;
    }
}
