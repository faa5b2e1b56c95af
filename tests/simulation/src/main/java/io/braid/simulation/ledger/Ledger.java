package io.braid.simulation.ledger;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.Tally;
import io.braid.simulation.Timeline;
import io.braid.simulation.Violation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/** All writes to a cluster. It checks that each is stored at most once, unchanged, in order and where it was acknowledged. */
public final class Ledger {
    private final Consumer<Violation> violations;
    private final Timeline timeline;
    private final List<Write> writes = new ArrayList<>();
    private final List<TopicHistory> shared = new ArrayList<>();
    private final Map<List<Object>, NavigableMap<Integer, Write>> byWriter = new HashMap<>();

    public Ledger(Consumer<Violation> violations, Timeline timeline) {
        this.violations = violations;
        this.timeline = timeline;
    }

    /** Starts the history of a topic. */
    public TopicHistory add(String name, int partitions) {
        return new TopicHistory(name, partitions);
    }

    /** Offers a topic to the writers and readers of all features. */
    public TopicHistory share(TopicHistory topic) {
        shared.add(topic);
        return topic;
    }

    /** Returns the shared topics. Their names start with {@code app.}, and they are never deleted. */
    public List<TopicHistory> shared() {
        return shared;
    }

    public List<String> sharedNames() {
        return shared.stream().map(topic -> topic.name).toList();
    }

    public List<TopicPartition> sharedPartitions() {
        return shared.stream().flatMap(TopicHistory::topicPartitions).toList();
    }

    /** Returns the records of these topics that every reader must receive. */
    public Stream<Write> owed(Collection<TopicHistory> topics) {
        return writes.stream().filter(write -> topics.contains(write.topic) && write.isOwed());
    }

    public List<Write> writes() {
        return writes;
    }

    /** Creates a record for a random partition of a shared topic. */
    public Write newWrite(String writer, SeededRandom random) {
        TopicHistory topic = random.pick(shared);
        return newWrite(writer, topic, random.below(topic.partitions), random);
    }

    public Write newWrite(String writer, TopicHistory topic, int partition, SeededRandom random) {
        Write write = new Write(
                writes.size(),
                topic,
                partition,
                writer,
                "k" + partition + "-" + random.below(8),
                random.below(random.oneIn(20) ? 20_000 : 200),
                timeline.nowUs() / 1000);
        writes.add(write);
        return write;
    }

    /** Records an acknowledgment with {@code acks=all}, or a reader's sighting. A negative offset reveals nothing. */
    public void onStored(Write write, long offset) {
        if (offset < 0 || offset == write.offset) {
            return;
        }
        timeline.mix(write.id * 31L + offset);
        check(write.offset < 0, "a record is stored once", () -> write + " is also at offset " + offset);
        write.offset = offset;
        check(!write.rejected, "a rejected record is not stored", write::toString);
        Write other = write.topic.stored(write.partition).put(offset, write);
        check(other == null, "committed records never change", () -> write + " replaced " + other);
        NavigableMap<Integer, Write> sent = byWriter.computeIfAbsent(
                List.of(write.writer, write.topic.name, write.topic, write.partition), unused -> new TreeMap<>());
        sent.put(write.id, write);
        Map.Entry<Integer, Write> before = sent.lowerEntry(write.id);
        Map.Entry<Integer, Write> after = sent.higherEntry(write.id);
        check(
                (before == null || before.getValue().offset < offset)
                        && (after == null || after.getValue().offset > offset),
                "records are stored in order",
                () -> write + " was sent between " + before + " and " + after);
    }

    /** Records an error which promises that the record was not stored. */
    public void onRejected(Write write) {
        write.rejected = true;
        check(write.offset < 0, "a rejected record is not stored", write::toString);
    }

    /** Excuses the write with this value, because faults have destroyed every copy of it. */
    public void onDestroyed(String value) {
        writes.stream().filter(write -> write.value.equals(value)).forEach(write -> write.destroyed = true);
    }

    /** Returns the write with this value. */
    public Write find(String value) {
        Write write = writes.get(Integer.parseInt(value, 0, value.indexOf(':'), 10));
        check(write.value.equals(value), "records are not corrupted", write::toString);
        return write;
    }

    /** Checks a record that any kind of reader received, and returns its write. */
    public Write onRead(String topic, int partition, long offset, String value) {
        Write write = find(value);
        check(
                write.topic.name.equals(topic) && write.partition == partition,
                "records stay in their partition",
                () -> write + " was read from " + topic + "-" + partition);
        onStored(write, offset);
        return write;
    }

    /** Counts the stored records that readers must receive at the end of the run, and the reasons that excuse the others. */
    public void count(Tally tally) {
        for (Write write : writes) {
            if (write.isOwed()) {
                tally.count(Tally.CHECKED);
            } else if (write.offset >= 0 && write.destroyed) {
                tally.count(Tally.EXCUSED + "every copy destroyed");
            } else if (write.offset >= 0 && write.decision.get() != Write.Decision.ABORTED) {
                boolean trimmed = write.offset < write.topic.maxLogStart(write.partition);
                boolean committed = write.decision.get() == Write.Decision.COMMITTED;
                tally.count(Tally.EXCUSED + (trimmed ? "log start" : committed ? "compaction" : "unknown outcome"));
            }
        }
    }

    void check(boolean holds, String invariant, Supplier<String> detail) {
        if (!holds) {
            violations.accept(new Violation(invariant, detail.get()));
        }
    }
}
