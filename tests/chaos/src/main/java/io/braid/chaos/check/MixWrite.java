package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;

/**
 * A {@code write} event of the feature mix.
 *
 * @param offset the acknowledged offset, or -1
 * @param transaction empty outside a transaction
 * @param key empty unless the topic is compacted
 * @param ifEnd the log end offset that a conditional append requires, or -1
 * @param keptMs the minimum retention time, or -1 for no limit; 0 for a tombstone
 * @param dueMs the earliest time at which a queue may deliver the record, or -1
 */
record MixWrite(
        long value,
        String process,
        String topic,
        int partition,
        long startMs,
        long endMs,
        Outcome outcome,
        long offset,
        String transaction,
        String key,
        long ifEnd,
        long keptMs,
        long dueMs) {

    static MixWrite of(Op.Event event) {
        return new MixWrite(
                Value.parse(event.string("v")),
                event.process().intern(),
                event.string("topic").intern(),
                event.partition(),
                event.number("s"),
                event.atMs(),
                event.outcome(),
                event.number("o"),
                event.string("transaction", ""),
                event.string("key", ""),
                event.number("if-end", -1),
                event.number("kept-ms", -1),
                event.number("due", -1));
    }

    String topicPartition() {
        return topic + "-" + partition;
    }

    @Override
    public String toString() {
        return "value " + Value.text(value) + " (" + topicPartition() + (offset < 0 ? "" : "@" + offset)
                + (transaction.isEmpty() ? "" : ", transaction " + transaction) + ", sent at " + startMs + " ms)";
    }
}
