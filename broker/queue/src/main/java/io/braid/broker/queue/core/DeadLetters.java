package io.braid.broker.queue.core;

import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.queue.core.DeadLetterBatch.Content;
import io.braid.broker.queue.core.DeadLetterBatch.Destination;
import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.Row;
import io.braid.broker.queue.store.Stored;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueEvents;
import io.braid.controller.MetadataVersion;
import io.braid.image.TopicImage;
import io.braid.protocol.limit.RetryDelay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes each failed record to the dead-letter topic exactly once. The queue first commits an intent: the records, a producer id
 * and a sequence. Every leader then sends that same batch until the topic has it. Owned by the shard thread.
 *
 * <p>One batch is in flight, because duplicate detection is certain only for a producer's last batch. If the topic
 * rejects a batch's size, an intent with half as many records replaces it. That intent keeps the producer id only if no
 * earlier attempt can have succeeded.
 */
final class DeadLetters extends Stored {
    private static final int MAX_BATCH_RECORDS = 500;
    private static final int MAX_BATCH_BYTES = 128 << 10;
    /** The approximate size of a dead letter's headers, without the group id. */
    private static final int HEADER_BYTES = 250;

    private static final long MIN_RETRY_MS = 50;
    private static final long MAX_RETRY_MS = 2000;

    private final ArrayDeque<RecordRange> pending = new ArrayDeque<>(1);
    private final List<RecordRange> intent = new ArrayList<>();
    private final ShareQueue queue;
    private final OffsetRanges ranges;
    private final Changes changes;
    private final DeadLetterHistory history;
    /** The destination of the intent, or else of the next batch; null if a new one is needed. */
    private Destination destination;

    /** Halves when the topic rejects the size of a batch, because the stored size of compressed records does not predict it. */
    private int batchRecords = MAX_BATCH_RECORDS;

    /** Whether an earlier attempt, possibly of another leader, may have stored the intent. */
    private boolean mayBeStored = true;

    /** Whether the next attempt omits the content of the intent's only record. */
    private boolean tooLarge;

    private boolean busy;
    private int failures;
    private long retryAtMs;
    private String problem = "";

    DeadLetters(ShareQueue queue, OffsetRanges ranges, Changes changes, DeadLetterHistory history) {
        this.queue = queue;
        this.ranges = ranges;
        this.changes = changes;
        this.history = history;
    }

    void restore(Row row) {
        destination = new Destination(
                new Uuid(row.field(0), row.field(1)), (int) row.field(2), row.field(3), (int) row.field(4));
        markWritten();
    }

    /** Adds a range that {@link RecordRange#isDead}. */
    void add(RecordRange range) {
        if (range.state == RecordRange.State.SENDING) {
            intent.add(range);
        } else {
            pending.add(range);
        }
    }

    boolean hasIntent() {
        return !intent.isEmpty();
    }

    String problem() {
        long kept = problem.isEmpty() && !queue.writesDeadLetters() ? history.records(false) : 0;
        return kept == 0
                ? problem
                : "The queue keeps " + kept
                        + " of its records for a redrive, because they are out of attempts or have an invalid delay. Fix the cause, and run braid queues redrive.";
    }

    long deadlineMs() {
        return busy || (pending.isEmpty() && !hasIntent()) ? DeadlineHeap.NEVER : retryAtMs;
    }

    /** Starts the next step if one is due. */
    void poll() {
        if (deadlineMs() > queue.nowMs()) {
            return;
        }
        if (hasIntent()) {
            send();
        } else if (queue.writesDeadLetters()) {
            busy = true;
            queue.await(
                    queue.io()
                            .findDestination(queue.settings().deadLetters().topic(), Optional.ofNullable(destination)),
                    this::createIntent,
                    this::retry);
        } else {
            archive(pending, false); // without a topic, a redrive can still offer these records
        }
    }

    private void createIntent(Destination found) {
        destination = found;
        mayBeStored = false;
        int records = 0;
        long bytes = 0;
        while (!pending.isEmpty()) {
            RecordRange range = pending.element();
            long letterBytes =
                    (long) range.recordBytes + HEADER_BYTES + queue.id().group().length();
            long room = Math.min(batchRecords - records, (MAX_BATCH_BYTES - bytes) / letterBytes);
            if (room <= 0 && hasIntent()) {
                break;
            }
            pending.remove();
            if (range.count() > Math.max(1, room)) {
                pending.addFirst(ranges.split(range, range.first + Math.max(1, room)));
            }
            range.state = RecordRange.State.SENDING;
            changes.put(range);
            intent.add(range);
            records += range.count();
            bytes += range.count() * letterBytes;
        }
        intent.sort(RecordRange.BY_OFFSET);
        changes.put(this);
        queue.requireWrite();
        send();
    }

    private void send() {
        busy = true;
        DeadLetterBatch batch = new DeadLetterBatch(
                destination,
                intent.stream()
                        .map(range -> new DeadLetterBatch.Letters(
                                new AcquiredRange(range.first, range.last, range.deliveries), range.cause))
                        .toList(),
                content());
        QueueIo io = queue.io();
        queue.await(
                queue.committed().thenCompose(done -> io.send(batch)),
                error -> onSent(error, batch.content()),
                this::onFailed);
    }

    private Content content() {
        if (!queue.settings().deadLetters().copiesRecords()) {
            return Content.NONE;
        }
        return tooLarge ? Content.TOO_LARGE : Content.COPIED;
    }

    private void onFailed(Throwable reason) {
        if (!(reason instanceof CircularLettersException circular)) {
            retry(reason);
            return;
        }
        busy = false;
        List<RecordRange> stopped = new ArrayList<>();
        for (int i = 0; i < intent.size(); i++) {
            RecordRange range = intent.get(i);
            if (range.count() > 1) {
                intent.add(i + 1, ranges.split(range, range.first + 1));
            }
            if (circular.includes(range.first)) {
                stopped.add(range);
            }
        }
        intent.removeAll(stopped);
        withdrawIntent();
        queue.count(QueueEvents.Kind.CIRCULAR, stopped.size());
        queue.report(
                "Offset " + stopped.get(0).first
                        + " failed, but is already a dead letter, and another one would circulate between groups. Keep dead-letter topics out of the workers' subscriptions and views.");
        archive(stopped, false);
    }

    /** Returns the intent's records to the pending ones. Another batch can reuse only sequence numbers that are certainly unused. */
    private void withdrawIntent() {
        for (int i = intent.size() - 1; i >= 0; i--) {
            RecordRange range = intent.get(i);
            range.state = RecordRange.State.DEAD;
            changes.put(range);
            pending.addFirst(range);
        }
        intent.clear();
        changes.remove(this);
        if (mayBeStored) {
            destination = null;
        }
    }

    private void onSent(Errors error, Content sent) {
        busy = false;
        int records = intent.stream().mapToInt(RecordRange::count).sum();
        if (error == Errors.NONE || error == Errors.DUPLICATE_SEQUENCE_NUMBER) {
            batchRecords = Math.min(MAX_BATCH_RECORDS, batchRecords + 1 + batchRecords / 8);
            if (content() == Content.TOO_LARGE) {
                queue.count(QueueEvents.Kind.CONTENT_OMITTED, 1);
                queue.report(
                        "The dead letter of offset " + intent.get(0).first
                                + " has no key or value, because the record is too large. Raise max.message.bytes of the dead-letter topic or the broker's heap, and redrive the record.");
            }
            tooLarge = false;
            queue.count(QueueEvents.Kind.DEAD_LETTERED, records);
            destination = new Destination(
                    destination.topicId(),
                    destination.partition(),
                    destination.producerId(),
                    (destination.sequence() + records) & Integer.MAX_VALUE);
            changes.remove(this);
            archive(intent, sent == Content.COPIED);
            return;
        }
        if (error == Errors.MESSAGE_TOO_LARGE && records > 1) {
            batchRecords = records / 2;
            withdrawIntent();
            return;
        }
        if (error == Errors.MESSAGE_TOO_LARGE && content() == Content.COPIED) {
            tooLarge = true;
            return;
        }
        if (isHopeless(error)) {
            withdrawIntent();
            destination = null;
        }
        retry(error.exception());
    }

    /** Returns whether the intent must be replaced. After any other error, an earlier attempt may have succeeded. */
    private boolean isHopeless(Errors error) {
        Optional<TopicImage> topic = queue.image().topic(destination.topicId());
        boolean producerExpired = destination.sequence() > 0
                && (error == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER || error == Errors.UNKNOWN_PRODUCER_ID);
        return topic.isEmpty()
                || producerExpired
                || !(error.exception() instanceof RetriableException
                        || topic.get()
                                .name()
                                .equals(queue.settings().deadLetters().topic()));
    }

    private void archive(Collection<RecordRange> done, boolean copied) {
        boolean marks = queue.image().metadataVersion() >= MetadataVersion.UNCOPIED_RECORDS;
        long maxBytes = queue.memory().historyLimitBytes(history.heapBytes());
        for (RecordRange range : done) {
            ranges.remove(range);
            history.add(range, marks && !copied);
        }
        done.clear();
        failures = 0;
        problem = "";
        queue.requireWrite();
        if (queue.copiesFailedRecords() && history.shrinkTo(maxBytes)) {
            queue.report(
                    "The queue has no memory to remember more dead letters, so a redrive omits the oldest ones. They remain in the dead-letter topic.");
        }
    }

    /** Forgets the dead letters whose records are deleted. That is routine, unless a redrive needs them or no topic has the letters. */
    void onDeleted(DeletedOffsets deleted, boolean redrive) {
        boolean needed = redrive || history.isRedriving();
        long records = history.onDeleted(deleted);
        if (!queue.writesDeadLetters()) {
            queue.onLost(records);
        } else if (records > 0) {
            queue.requireWrite();
            queue.count(QueueEvents.Kind.DEAD_LETTER_EXPIRED, records);
            String message = "A redrive omits " + records
                    + " of the dead letters, because their original records are deleted. To process copies of them, subscribe the workers to "
                    + queue.settings().deadLetters().topic() + ".";
            if (needed) {
                queue.report(message);
            } else {
                queue.warn(message);
            }
        }
    }

    private void retry(Throwable reason) {
        mayBeStored = true;
        tooLarge = false;
        busy = false;
        long backoffMs = RetryDelay.after(failures++, MIN_RETRY_MS, MAX_RETRY_MS);
        retryAtMs = queue.nowMs() + backoffMs;
        if (backoffMs == MAX_RETRY_MS || !(reason instanceof RetriableException)) {
            problem = "Dead letters are waiting for the topic "
                    + queue.settings().deadLetters().topic() + ": " + reason.getMessage();
            queue.warn(problem);
        }
    }

    @Override
    protected Row row(long[] fields) {
        return new Row(Row.Table.DEAD_LETTER_INTENT, 0, fields);
    }

    @Override
    protected long[] fields() {
        Uuid topic = destination.topicId();
        return new long[] {
            topic.getMostSignificantBits(),
            topic.getLeastSignificantBits(),
            destination.partition(),
            destination.producerId(),
            destination.sequence()
        };
    }
}
