package io.braid.chaos.mix;

import java.util.concurrent.ExecutionException;

/**
 * One client of the feature mix. A workload only records its operations as events; a check in
 * {@code io.braid.chaos.check} verifies them.
 */
interface Workload {

    /** The process name in the history. */
    String name();

    /**
     * Runs until {@link MixClients#stopping} returns true. After a {@code KafkaException}, the mix records the error
     * and calls this method again.
     */
    void run() throws InterruptedException;

    /** Records the final state that only this workload knows about. Called after all faults, and again if it throws. */
    default void readFinalState() throws InterruptedException, ExecutionException {}
}
