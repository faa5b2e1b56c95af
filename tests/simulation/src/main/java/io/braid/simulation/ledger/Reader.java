package io.braid.simulation.ledger;

import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;

/** Checks that one consumer receives every record once and in order. */
public final class Reader {
    private final Ledger ledger;
    private final String name;
    private final boolean readCommitted;
    private final Predicate<Write> selected;
    private final Map<TopicPartition, Long> positions = new HashMap<>();
    private final BitSet received = new BitSet();

    public Reader(Ledger ledger, String name, boolean readCommitted) {
        this(ledger, name, readCommitted, write -> true);
    }

    /** @param selected matches the records that the consumer has requested */
    public Reader(Ledger ledger, String name, boolean readCommitted, Predicate<Write> selected) {
        this.selected = selected;
        this.ledger = ledger;
        this.name = name;
        this.readCommitted = readCommitted;
    }

    /** Records that the consumer continues at another offset. */
    public void onSeek(TopicPartition partition, long offset) {
        positions.put(partition, offset);
    }

    public Write onRecord(String topic, int partition, long offset, String value) {
        Write write = ledger.onRead(topic, partition, offset, value);
        long position = Objects.requireNonNullElse(positions.put(new TopicPartition(topic, partition), offset + 1), 0L);
        ledger.check(
                offset >= position,
                "a reader receives records once and in order",
                () -> name + " received " + write + " at position " + position);
        for (Write skipped : write.topic
                .stored(partition)
                .subMap(Math.min(position, offset), offset)
                .values()) {
            ledger.check(
                    !selected.test(skipped) || !skipped.isOwed(),
                    "a reader skips no record",
                    () -> name + " skipped " + skipped);
        }

        ledger.check(
                !readCommitted || write.mayBeCommitted(),
                "read_committed returns only committed records",
                () -> name + " received " + write + ", whose transaction is " + write.decision.get());
        if (readCommitted) {
            write.onReadCommitted.run();
        }
        received.set(write.id);
        return write;
    }

    public boolean hasReceived(Write write) {
        return received.get(write.id);
    }

    /** Describes the first records of these topics that the consumer must still receive. */
    public List<String> missing(Collection<TopicHistory> topics) {
        return ledger.writes().stream()
                .filter(write ->
                        !hasReceived(write) && topics.contains(write.topic) && selected.test(write) && write.isOwed())
                .limit(2)
                .map(write -> name + " to receive " + write)
                .toList();
    }
}
