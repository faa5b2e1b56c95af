package io.braid.client.consumer;

import io.braid.client.ClusterClient;

/**
 * The member identity and the components that all parts of a share consumer use.
 *
 * @param wake schedules a pass of the {@link ShareLoop}; may be called on any thread
 */
record ShareContext(
        ClusterClient cluster, String group, String memberId, RecordLocks locks, ErrorSink errors, Runnable wake) {
    /** The first version of ShareFetch and ShareAcknowledge with record limits and renewals. */
    static final short VERSION = 2;

    /** Receives errors on any thread, without blocking. */
    interface ErrorSink {
        /** Reports an error that the consumer survives. */
        void report(RuntimeException error);

        /** Stops the consumer. */
        void fail(RuntimeException error);
    }
}
