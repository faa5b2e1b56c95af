package io.braid.chaos.check;

/**
 * Checks one property of the feature mix, the workloads in {@code io.braid.chaos.mix} that combine Braid's features on
 * shared topics. A check must hold for any timing of clients and nodes.
 */
interface MixCheck {

    /** Called once, with the complete history. */
    void check(MixHistory history, Anomalies anomalies);
}
