package io.braid.simulation;

/** Thrown when an invariant is violated. */
public final class Violation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String invariant;

    public Violation(String invariant, String detail) {
        this(invariant, detail, null);
    }

    public Violation(String invariant, String detail, Throwable cause) {
        super(invariant + ": " + detail, cause);
        this.invariant = invariant;
    }

    /** Returns the failure itself if it is a violation, and otherwise reports it as an unexpected exception. */
    public static Violation of(Throwable failure) {
        return failure instanceof Violation violation
                ? violation
                : new Violation("nothing throws", failure.toString(), failure);
    }

    /** Returns the name of the invariant. */
    public String invariant() {
        return invariant;
    }
}
