package io.braid.chaos.check;

import io.braid.chaos.history.Op;
import io.braid.chaos.history.Outcome;
import io.braid.chaos.history.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks a history line by line. Anomalies that depend only on the current and earlier lines are detected immediately;
 * poll gaps and lost writes are detected after the last line.
 */
public final class Checker implements Consumer<Op> {

    private record Reader(String process, int partition) {}

    private record Group(String group, int partition) {}

    /** The offsets between {@code after} and {@code before}, both exclusive, which a reader skipped. */
    private record Gap(Anomaly anomaly, Reader reader, long after, long before, long atMs) {}

    /** The offset at which a member started to read an assigned partition. */
    private record Start(Reader reader, Cursor cursor, long offset, long atMs) {}

    private final Anomalies anomalies = new Anomalies();
    private final TransactionHistory transactions = new TransactionHistory();
    private final RestoreCheck restore = new RestoreCheck(anomalies);
    private final MixChecker mix = new MixChecker();
    private final Map<Integer, PartitionLog> logs = new TreeMap<>();
    private final Map<Integer, ProducerSends> producers = new TreeMap<>();
    private final Map<Reader, Cursor> cursors = new HashMap<>();
    private final Map<Group, GroupHistory> groups = new HashMap<>();
    private final Map<Integer, Long> highestRead = new HashMap<>();
    private final Map<Integer, Long> highestReadAtTheEnd = new HashMap<>();
    private final Map<Integer, Long> ends = new HashMap<>();
    private final List<Gap> gaps = new ArrayList<>();
    private final List<Start> starts = new ArrayList<>();
    private final Map<String, Long> errors = new TreeMap<>();
    private final Map<String, Long> calmErrors = new TreeMap<>();
    private boolean calm = true;
    private final WritePauses pauses = new WritePauses();
    private final Map<Outcome, Long> sends = new HashMap<>();
    private long read;
    private long polls;
    private long commits;
    private long withoutOffset;
    private Reader lastPoller = new Reader("", -1);
    private int lastPoll = -1;

    @Override
    public void accept(Op op) {
        if (op instanceof Op.Send send) {
            onSend(send);
        } else if (op instanceof Op.Poll poll) {
            onPoll(poll);
        } else if (op instanceof Op.Assign assign) {
            onAssign(assign);
        } else if (op instanceof Op.Commit commit) {
            onCommit(commit);
        } else if (op instanceof Op.Transaction transaction) {
            onTransaction(transaction);
        } else if (op instanceof Op.Found found) {
            transactions.found(found);
        } else if (op instanceof Op.End end) {
            ends.put(end.partition(), end.offset());
        } else if (op instanceof Op.Event event && event.process().equals(Op.RESTORE)) {
            restore.onEvent(event);
        } else if (op instanceof Op.Event event) {
            mix.history.add(event);
        } else {
            onNote((Op.Note) op);
        }
    }

    private void onSend(Op.Send send) {
        sends.merge(send.outcome(), 1L, Long::sum);
        restore.onSend(send);
        pauses.sent(send.partition(), send.sentMs());
        producer(send.value()).sent(Value.sequence(send.value()), send.outcome(), send.partition());
        if (send.outcome() != Outcome.OK) {
            errors.merge("send: " + send.error(), 1L, Long::sum);
            return;
        }
        pauses.acknowledged(send.partition(), send.atMs());
        if (send.offset() >= 0) {
            seen(send.partition(), send.offset(), send.value(), send);
        } else {
            withoutOffset++;
        }
    }

    private void onPoll(Op.Poll poll) {
        boolean atTheEnd = poll.process().equals(Op.FINAL_READER);
        if (!poll.process().equals(lastPoller.process()) || poll.poll() != lastPoll) {
            polls++;
        }
        lastPoller = new Reader(poll.process(), poll.partition());
        lastPoll = poll.poll();
        follow(poll);
        long offset = poll.offset();
        for (long value : poll.values()) {
            seen(poll.partition(), offset, value, poll);
            producer(value).read(Value.sequence(value), atTheEnd);
            offset++;
        }
        read += poll.values().size();
        highestRead.merge(poll.partition(), offset - 1, Math::max);
        if (atTheEnd) {
            highestReadAtTheEnd.merge(poll.partition(), offset - 1, Math::max);
        }
    }

    private void onAssign(Op.Assign assign) {
        long last = assign.offset() < 0 ? Cursor.BY_COMMIT : assign.offset() - 1;
        Reader reader = new Reader(assign.process(), assign.partition());
        cursors.put(reader, new Cursor(assign.group(), assign.atMs(), last, -1));
    }

    private void onCommit(Op.Commit commit) {
        GroupHistory group = group(commit.group(), commit.partition());
        if (commit.outcome() == Outcome.OK) {
            commits++;
            group.acknowledged(commit.atMs(), commit.offset());
        } else {
            group.indeterminate(commit.offset());
        }
    }

    private void onTransaction(Op.Transaction transaction) {
        restore.onTransaction(transaction);
        transactions.ended(transaction);
        if (transaction.outcome() == Outcome.INFO) {
            errors.merge("transaction: " + transaction.error(), 1L, Long::sum);
        }
    }

    private void onNote(Op.Note note) {
        String text = note.process() + " at " + note.atMs() + " ms: " + note.text();
        switch (note.kind()) {
            case RUN -> {}
            case FAULT -> {
                pauses.fault();
                if (calm) {
                    calm = false;
                    calmErrors.putAll(errors);
                    errors.clear();
                }
            }
            case ERROR -> errors.merge("reader: " + note.text(), 1L, Long::sum);
            case OUT_OF_RANGE -> anomalies.add(Anomaly.OUT_OF_RANGE, text);
            case CORRUPT -> anomalies.add(Anomaly.FABRICATED, text);
            case DIED -> anomalies.add(Anomaly.NODE_DIED, text);
            case INTERNAL_ERROR -> anomalies.add(Anomaly.INTERNAL_ERROR, text);
            case STUCK -> anomalies.add(Anomaly.NOT_RECOVERED, text);
        }
    }

    /** Runs the checks that need the complete history. Call once, after the last line. */
    public CheckReport finish() {
        gaps.forEach(this::check);
        starts.forEach(this::check);
        logs.forEach(this::checkOrder);
        producers.forEach(this::checkSends);
        restore.finish();
        transactions.check(anomalies);
        Map<String, Long> mixCounts = mix.check(anomalies);
        return new CheckReport(
                sends.values().stream().mapToLong(n -> n).sum(),
                sends.getOrDefault(Outcome.OK, 0L),
                withoutOffset,
                sends.getOrDefault(Outcome.FAIL, 0L),
                sends.getOrDefault(Outcome.INFO, 0L),
                read,
                polls,
                commits,
                pauses.longest(WritePauses.Pause::ms),
                pauses.longest(WritePauses.Pause::fromMs),
                pauses.calmMs(),
                errors,
                calmErrors,
                mixCounts,
                anomalies.counts,
                anomalies.examples);
    }

    private void seen(int partition, long offset, long value, Op by) {
        PartitionLog log = logs.computeIfAbsent(partition, p -> new PartitionLog());
        long other = log.put(offset, value);
        if (other != PartitionLog.UNKNOWN) {
            anomalies.add(
                    Anomaly.INCONSISTENT_OFFSETS,
                    "offset " + offset + " held " + name(other) + " and then " + name(value) + " in "
                            + at(partition, by));
        }
        long elsewhere = producer(value).placed(Value.sequence(value), offset);
        if (elsewhere >= 0) {
            anomalies.add(
                    Anomaly.DUPLICATE,
                    name(value) + " appears at offsets " + elsewhere + " and " + offset + " in " + at(partition, by));
        }
    }

    private void follow(Op.Poll poll) {
        long first = poll.offset();
        Reader reader = new Reader(poll.process(), poll.partition());
        Cursor cursor = cursors.get(reader);
        if (cursor == null) {
            cursor = new Cursor("", poll.atMs(), first - 1, -1);
        } else if (cursor.last() == Cursor.BY_COMMIT) {
            begin(reader, poll, cursor);
        } else if (first <= cursor.last()) {
            anomalies.add(
                    cursor.poll() == poll.poll() ? Anomaly.INT_NONMONOTONIC_POLL : Anomaly.NONMONOTONIC_POLL,
                    poll.process() + " read offset " + first + " after " + cursor.last() + " in "
                            + at(poll.partition(), poll));
        } else if (first > cursor.last() + 1) {
            Anomaly skip = cursor.poll() == poll.poll() ? Anomaly.INT_POLL_SKIP : Anomaly.POLL_SKIP;
            gaps.add(new Gap(skip, reader, cursor.last(), first, poll.atMs()));
        }
        long last = first + poll.values().size() - 1;
        cursors.put(reader, cursor.moved(last, poll.poll()));
        if (!cursor.group().isEmpty()) {
            group(cursor.group(), poll.partition()).read(last);
        }
    }

    /** Handles a member's first poll of a partition after its assignment. */
    private void begin(Reader reader, Op.Poll poll, Cursor cursor) {
        GroupHistory group = group(cursor.group(), poll.partition());
        starts.add(new Start(reader, cursor, poll.offset(), poll.atMs()));
        if (poll.offset() > group.highestRead() + 1) {
            gaps.add(new Gap(Anomaly.GROUP_SKIP, reader, group.highestRead(), poll.offset(), poll.atMs()));
        }
    }

    private void check(Gap gap) {
        PartitionLog log = logs.get(gap.reader().partition());
        long known = log == null ? 0 : log.knownBetween(gap.after(), gap.before());
        if (known > 0) {
            anomalies.add(
                    gap.anomaly(),
                    gap.reader().process() + " moved from offset " + gap.after() + " to " + gap.before() + ", skipping "
                            + known + " known values in partition "
                            + gap.reader().partition() + " at " + gap.atMs() + " ms");
        }
    }

    private void check(Start start) {
        Reader reader = start.reader();
        Cursor cursor = start.cursor();
        long forgotten = group(cursor.group(), reader.partition()).lostCommit(cursor.assignedMs(), start.offset());
        if (forgotten >= 0) {
            anomalies.add(
                    Anomaly.LOST_COMMIT,
                    reader.process() + " of " + cursor.group() + ", assigned at " + cursor.assignedMs()
                            + " ms, started at offset " + start.offset() + ", before committed offset " + forgotten
                            + ", in partition " + reader.partition() + " at " + start.atMs() + " ms");
        }
    }

    private void checkOrder(int partition, PartitionLog log) {
        Map<Integer, Long> highest = new HashMap<>();
        log.forEachOffset(offset -> {
            long value = log.at(offset);
            Long before = highest.merge(Value.producer(value), value, Math::max);
            if (before != value) {
                anomalies.add(
                        Anomaly.NONMONOTONIC_SEND,
                        name(value) + " appears at offset " + offset + ", after " + name(before) + ", in partition "
                                + partition);
            }
            ProducerSends producer = producer(value);
            int sequence = Value.sequence(value);
            if (!producer.wasRead(sequence) && !producer.wasReadAtTheEnd(sequence)) {
                return;
            }
            Outcome outcome = producer.outcome(sequence);
            if (outcome == null || producer.partition(sequence) != partition) {
                anomalies.add(
                        Anomaly.FABRICATED,
                        name(value) + " was read at offset " + offset + " of partition " + partition + " but was "
                                + (outcome == null
                                        ? "never sent"
                                        : "sent to partition " + producer.partition(sequence)));
            } else if (outcome == Outcome.FAIL) {
                anomalies.add(
                        Anomaly.ABORTED_READ,
                        name(value) + " was read at offset " + offset + " of partition " + partition
                                + " although its send failed");
            }
        });
    }

    private void checkSends(int number, ProducerSends producer) {
        for (int sequence = 0; sequence < producer.size(); sequence++) {
            Outcome outcome = producer.outcome(sequence);
            boolean acked = outcome == Outcome.OK;
            if (outcome == null || (!acked && producer.offset(sequence) < 0)) {
                continue; // The value was neither acknowledged nor read.
            }
            int partition = producer.partition(sequence);
            long offset = producer.offset(sequence);
            String description = name(Value.of(number, sequence)) + " at offset " + (offset < 0 ? "unknown" : offset)
                    + " of partition " + partition + " was " + (acked ? "acknowledged" : "sent")
                    + (producer.wasRead(sequence) ? " and read" : "");
            if (ends.containsKey(partition)) {
                if (!producer.wasReadAtTheEnd(sequence)) {
                    long upTo = highestReadAtTheEnd.getOrDefault(partition, -1L);
                    long end = ends.get(partition);
                    boolean reached = upTo >= end - 1 || (offset >= 0 && offset <= upTo) || offset >= end;
                    anomalies.add(
                            reached ? Anomaly.LOST_WRITE : Anomaly.UNSEEN,
                            description + "; the final read reached offset " + upTo + " and the log end offset was "
                                    + end);
                }
            } else if (acked && !producer.wasRead(sequence)) {
                long upTo = highestRead.getOrDefault(partition, -1L);
                anomalies.add(
                        offset >= 0 && offset <= upTo ? Anomaly.LOST_WRITE : Anomaly.UNSEEN,
                        description + "; the highest offset read was " + upTo);
            }
        }
    }

    private ProducerSends producer(long value) {
        return producers.computeIfAbsent(Value.producer(value), p -> new ProducerSends());
    }

    private GroupHistory group(String group, int partition) {
        return groups.computeIfAbsent(new Group(group, partition), g -> new GroupHistory());
    }

    private static String name(long value) {
        return "value " + Value.text(value);
    }

    private static String at(int partition, Op by) {
        return "partition " + partition + " at " + by.atMs() + " ms";
    }
}
