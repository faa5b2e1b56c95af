package io.braid.simulation.cluster;

/** Knows the surviving copies of all committed entries. */
public interface Copies {
    /** The data that a fault may destroy. */
    enum Loss {
        UNFLUSHED,
        EVERYTHING
    }

    /**
     * Admits a fault, unless it could destroy the last copy of a committed entry that the clients' oracles rely on. Any
     * loss after an admitted fault was therefore avoidable. The fault must strike before the caller waits for anything.
     */
    boolean admit(Machine machine, Loss loss);
}
