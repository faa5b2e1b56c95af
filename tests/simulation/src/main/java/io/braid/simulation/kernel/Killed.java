package io.braid.simulation.kernel;

/** Unwinds a thread of a killed process. The agent makes every catch block rethrow it. */
final class Killed extends Error {
    private static final long serialVersionUID = 1L;

    Killed() {
        super("the process was killed", null, false, false);
    }
}
