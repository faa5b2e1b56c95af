package io.braid.broker.handler;

/** The consumer byte rate of the client that sent a fetch. Implementations are thread-safe. */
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

    /** Returns how many bytes a response may hold now, apart from a first batch that is larger; 0 means no records at all. */
    int allowedBytes();

    /** Charges bytes that were read. A negative number refunds bytes that are not sent after all. */
    void charge(long bytes);
}
