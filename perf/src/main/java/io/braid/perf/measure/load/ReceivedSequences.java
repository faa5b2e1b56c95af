package io.braid.perf.measure.load;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Verifies the sequence numbers 0, 1, 2, ... that one producer spread over partitions in any way. They must increase
 * within each partition, and their count and sum must match, which detects missing, extra and duplicate records. Stores
 * one number per partition. Owned by one thread.
 */
public final class ReceivedSequences {
    private final Map<String, long[]> lastByTopic = new HashMap<>();
    private String topic = "";
    private long[] last = {};
    private long received;
    private long sum;
    private long outOfOrder;

    /**
     * Registers a consumed record.
     *
     * @param sequence its sequence number, starting at 0
     */
    public void onRecord(String ofTopic, int partition, long sequence) {
        long[] lastHere = last(ofTopic, partition);
        if (sequence < lastHere[partition]) { // Stores the sequence plus one; zero means no record yet.
            outOfOrder++;
        }
        lastHere[partition] = Math.max(lastHere[partition], sequence + 1);
        received++;
        sum += sequence;
    }

    private long[] last(String ofTopic, int partition) {
        if (!ofTopic.equals(topic)) {
            topic = ofTopic;
            last = lastByTopic.computeIfAbsent(ofTopic, t -> new long[16]);
        }
        if (partition >= last.length) {
            last = Arrays.copyOf(last, Math.max(partition + 1, 2 * last.length));
            lastByTopic.put(ofTopic, last);
        }
        return last;
    }

    public long received() {
        return received;
    }

    /**
     * Describes the verification error, or returns an empty string.
     *
     * @param sent the number of records sent
     */
    public String problem(long sent) {
        if (outOfOrder > 0) {
            return outOfOrder + " records repeated or out of order";
        }
        if (received != sent) {
            return received + " records read of " + sent;
        }
        // Any overflow affects both sums equally.
        long expected = sent % 2 == 0 ? sent / 2 * (sent - 1) : (sent - 1) / 2 * sent;
        return sum == expected ? "" : "the records read differ from those sent";
    }
}
