package io.braid.client.producer;

import java.util.Optional;

/** The context in which batches are sent: independently or in transactions. Owned by the event loop. */
interface BatchScope {
    /** Sends batches without transactions. */
    BatchScope NONE = new BatchScope() {};

    default Optional<String> transactionalId() {
        return Optional.empty();
    }

    /** Returns the highest Produce version that may be used. */
    default int produceVersions() {
        return Sender.PRODUCE_VERSIONS;
    }

    /** Called after each pass of the sender. */
    default void poll() {}

    /** Called after records have failed permanently and their callbacks have run. */
    default void onFailure(RuntimeException cause) {}
}
