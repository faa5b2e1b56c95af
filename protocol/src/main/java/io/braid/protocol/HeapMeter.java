package io.braid.protocol;

import org.apache.kafka.common.message.FetchRequestData;

/** Receives the estimated heap usage of a request during decoding, before that memory is allocated. */
@FunctionalInterface
public interface HeapMeter {
    HeapMeter NONE = bytes -> {};

    /** The estimate for an array element, including the corresponding element of the response. */
    int ELEMENT_BYTES = 48;

    /** The estimate for a topic or partition in Produce, Fetch and share requests, whose handlers keep more state for each. */
    int PARTITION_BYTES = 160;

    /** The estimate for a string or byte array, in addition to its length. */
    int STRING_BYTES = 80;

    /** The estimate for an unpacked partition of a fetch session, in addition to the name of its topic. */
    int SESSION_PARTITION_BYTES = 256;

    /** The estimate for the session entry and the snapshot that a fetch holds for each listed partition until it responds. */
    int FETCH_STATE_BYTES = SESSION_PARTITION_BYTES + 64;

    /** Estimates the heap usage of one fetch session partition. The topic is empty if the client uses topic ids. */
    static long sessionBytes(String topic) {
        return SESSION_PARTITION_BYTES + (long) topic.length();
    }

    /** Estimates the heap usage of a fetch session with all partitions of the request. */
    static long sessionBytes(FetchRequestData request) {
        long bytes = 0;
        for (FetchRequestData.FetchTopic topic : request.topics()) {
            bytes += topic.partitions().size() * sessionBytes(topic.topic());
        }
        return bytes;
    }

    /** Charges memory that is about to be allocated. Throws {@link ExhaustedException} to stop decoding. */
    void charge(long bytes);

    /** Like {@link #charge}, for the state of the request's handler. This can delay a request, but never makes it too large. */
    default void chargeHandlerState(long bytes) {}

    /** Signals that the budget has no room for the decoded request. */
    final class ExhaustedException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public ExhaustedException() {
            super("no heap for the decoded request", null, false, false);
        }
    }
}
