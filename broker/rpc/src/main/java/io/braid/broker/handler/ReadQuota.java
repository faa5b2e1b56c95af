package io.braid.broker.handler;

/** The consumer byte-rate quota of the client that sent a fetch. Implementations are thread-safe. */
public interface ReadQuota {
    /** The quota of a client without a limit. */
    ReadQuota NONE = new ReadQuota() {
        @Override
        public int allowedBytes() {
            return Integer.MAX_VALUE;
        }

        @Override
        public void charge(long bytes) {}
    };

    /** Returns how many bytes a response may hold now, although its first batch may be larger. 0 allows no records. */
    int allowedBytes();

    /** Charges bytes that were read. A negative number refunds bytes that are not sent after all. */
    void charge(long bytes);

    /** Returns how long the client should wait before it reads again. */
    default int throttleTimeMs() {
        return 0;
    }
}
