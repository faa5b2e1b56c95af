package io.braid.broker.shard.replica;

import io.braid.broker.shard.replica.RejectedBatches.Admission;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import io.braid.log.table.PartitionKey;
import io.braid.log.table.PartitionTable;
import io.braid.log.table.ProducerTable;
import io.braid.log.table.StreamState;
import io.braid.protocol.Principal;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.stream.StreamChange;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.agrona.collections.IntHashSet;
import org.apache.kafka.common.protocol.Errors;

/**
 * The batches that a leader has validated and assigned offsets to, and that will be appended in one write to the log.
 * Owned by the shard thread.
 */
final class BatchStaging {
    private final ShardStore store;
    private final RejectedBatches rejected;
    private final KeyWatches watches = new KeyWatches();
    private final EntryBatch entries = new EntryBatch();
    private final IntHashSet rows = new IntHashSet();
    private final List<PartitionAppend> appends = new ArrayList<>();
    private OpenTransactionLimit.Account transactionLimit = new OpenTransactionLimit().open();

    BatchStaging(ShardStore store, RejectedBatches rejected) {
        this.store = store;
        this.rejected = rejected;
    }

    void limitTransactions(OpenTransactionLimit.Account limit) {
        transactionLimit = limit;
    }

    OpenTransactionLimit.Account transactionLimit() {
        return transactionLimit;
    }

    KeyWatches watches() {
        return watches;
    }

    /** Returns the entries to append. The batches come last. */
    EntryBatch entries() {
        return entries;
    }

    boolean isEmpty() {
        return entries.size() == 0;
    }

    /** Returns the staged batches, which remain available after the append until {@link #forget}. */
    List<PartitionAppend> appends() {
        return appends;
    }

    /** Returns whether the partition has a staged batch, on which the offset and sequence of its next batch depend. */
    boolean has(int row) {
        return rows.contains(row);
    }

    /** Checks the sequence of one batch and stages it, with its base offset and leader epoch set in place. */
    void stage(PartitionAppend append, int row, int leaderEpoch, int partitionEpoch) {
        PartitionTable partitions = store.partitions();
        append.onLogStart(partitions.logStartOffset(row));
        append.decidedIn(partitionEpoch);
        long offset = partitions.nextOffset(row);
        Conditions conditions = append.conditions();
        if (conditions.checkOutdated(offset)) {
            return;
        }
        // The sequence is checked before any condition, because a retry conflicts with its own first attempt.
        long producerId = BatchHeader.producerId(append.batch(), append.batch().position());
        boolean sequenced = producerId >= 0 && !conditions.stream().change().has(StreamChange.NO_MESSAGES);
        if (sequenced && !isNext(append, row, producerId)) {
            return;
        }
        Optional<Precondition.Verdict> verdict = conditions.check(partitions.stream(row), offset, partitionEpoch);
        if (verdict.isPresent()) {
            append.decided(verdict.get(), store.nextLsn());
            return;
        }
        if (opensTransaction(append, row, producerId) && !transactionLimit.tryAdd(userOf(append), row, producerId)) {
            append.fail(Errors.POLICY_VIOLATION, transactionLimit.rejection());
            return;
        }
        if (isEmpty()) {
            startEpochIfNew(leaderEpoch);
        }
        BatchHeader.setBaseOffset(append.batch(), append.batch().position(), offset);
        BatchHeader.setLeaderEpoch(append.batch(), append.batch().position(), partitionEpoch);
        entries.addBatch(row, leaderEpoch, append.batch());
        rows.add(row);
        appends.add(append);
        watches.onBatch(append, append.endOffsetFrom(offset));
        append.staged(row, offset);
    }

    /** Responds to a stream's query once the entries below the LSN are committed. The row may be -1. */
    void describeStream(PartitionAppend query, int row, long lsn) {
        StreamCheck check = query.conditions().stream();
        StreamState state = row < 0 ? StreamState.NONE : store.partitions().stream(row);
        long end = row < 0
                ? 0
                : store.transactions().firstOpen(row, store.partitions().nextOffset(row));
        query.decided(check.verdict(check.decide(state), state, end), lsn);
    }

    /** Adds an epoch start entry unless the log already has one for the epoch. */
    void startEpochIfNew(int leaderEpoch) {
        if (store.epochs().latestEpoch() < leaderEpoch) {
            entries.addEpochStart(leaderEpoch);
        }
    }

    /** Clears the entries after a successful or failed append. The batches remain until {@link #forget}. */
    void entriesDone() {
        entries.clear();
        rows.clear();
    }

    void forget() {
        appends.clear();
    }

    /** Fails all staged batches. */
    void fail(Errors error, String message) {
        for (PartitionAppend append : appends) {
            rejected.add(append, append.row(), store.producers());
            append.fail(error, message);
        }
        forget();
        entriesDone();
    }

    private boolean isNext(PartitionAppend append, int row, long producerId) {
        return CommandId.isCommand(producerId)
                ? CommandCheck.isNew(append, row, store)
                : checkTransactional(append, row, producerId) && inSequence(append, row);
    }

    private static Principal userOf(PartitionAppend append) {
        return append instanceof ClientAppend sent ? sent.user() : Principal.ANONYMOUS;
    }

    private boolean opensTransaction(PartitionAppend append, int row, long producerId) {
        return BatchHeader.isTransactional(append.batch(), append.batch().position())
                && !BatchHeader.isControl(append.batch(), append.batch().position())
                && store.transactions().firstOffset(row, producerId) < 0;
    }

    /** While a producer has an open transaction, all its batches must be transactional. */
    private boolean checkTransactional(PartitionAppend append, int row, long producerId) {
        if (BatchHeader.isTransactional(append.batch(), append.batch().position())
                || store.transactions().firstOffset(row, producerId) < 0) {
            return true;
        }
        append.fail(
                Errors.INVALID_TXN_STATE,
                "producer " + producerId + " sent a non-transactional batch while it has an open transaction");
        return false;
    }

    private boolean inSequence(PartitionAppend append, int row) {
        int at = append.batch().position();
        long producerId = BatchHeader.producerId(append.batch(), at);
        ProducerTable producers = store.producers();
        int known = producers.find(row, producerId);
        int firstSequence = BatchHeader.baseSequence(append.batch(), at);
        if (known < 0) {
            return mayBeFirst(append, producerId, firstSequence);
        }
        short epoch = BatchHeader.producerEpoch(append.batch(), at);
        int records = BatchHeader.lastOffsetDelta(append.batch(), at) + 1;
        int lastRecords = producers.lastOffsetDelta(known) + 1;
        switch (SequenceCheck.check(
                producers.epoch(known), producers.lastSequence(known), lastRecords, epoch, firstSequence, records)) {
            case IN_ORDER:
                return true;
            case DUPLICATE_OF_LAST:
                duplicate(append, row, producers.lastOffset(known) - records + 1);
                return false;
            case MAYBE_EARLIER:
                findEarlier(
                        append, row, producerId, epoch, firstSequence, SequenceCheck.next(firstSequence, records - 1));
                return false;
            case FENCED:
                append.fail(
                        Errors.INVALID_PRODUCER_EPOCH,
                        "producer " + producerId + " epoch " + epoch + " is fenced by epoch " + producers.epoch(known));
                return false;
            case OUT_OF_ORDER:
            default:
                outOfOrder(append, producerId, firstSequence, "after " + producers.lastSequence(known));
                return false;
        }
    }

    private boolean mayBeFirst(PartitionAppend append, long producerId, int sequence) {
        Admission admission = rejected.admit(append);
        if (admission == Admission.OUT_OF_ORDER) {
            outOfOrder(append, producerId, sequence, "before it retried an earlier batch that was rejected");
        } else if (admission == Admission.RETRY) {
            // Clients retry this error with unchanged sequences. OUT_OF_ORDER_SEQUENCE_NUMBER on the oldest batch
            // is fatal for librdkafka, and aborts a transaction.
            append.fail(
                    Errors.NOT_ENOUGH_REPLICAS,
                    "producer " + producerId + " is unknown to this partition and sent sequence " + sequence
                            + "; retry, starting with the oldest unacknowledged batch");
        }
        return admission == Admission.ACCEPT;
    }

    private void findEarlier(
            PartitionAppend append, int row, long producerId, short epoch, int firstSequence, int lastSequence) {
        try {
            int known = store.producers().find(row, producerId);
            OptionalLong original = store.findBatch(
                    row,
                    producerId,
                    epoch,
                    firstSequence,
                    lastSequence,
                    store.producers().lastOffset(known));
            int newest = store.producers().lastSequence(known);
            boolean unclear = original.isPresent() && original.getAsLong() == PartitionView.GAVE_UP;
            // A copied batch can have the same producer id, epoch and sequences.
            boolean own = original.isPresent()
                    && (unclear || original.getAsLong() >= store.partitions().copiedEnd(row));
            int oldest = store.producers().firstSequence(known);
            if (own && (!unclear || SequenceCheck.isWithin(oldest, newest, firstSequence, lastSequence))) {
                // If the search gave up, the client receives a success with an unknown offset.
                duplicate(append, row, original.getAsLong());
            } else if (unclear && SequenceCheck.isShortlyAfter(newest, lastSequence) && hasDerivedProducers(row)) {
                // After OUT_OF_ORDER_SEQUENCE_NUMBER, the client would send the batch again in a new epoch.
                append.fail(
                        Errors.UNKNOWN_SERVER_ERROR,
                        "sequence " + firstSequence + " of producer " + producerId + " may have been stored and removed"
                                + " before the partition was moved or rebuilt; send its records again only if a duplicate is acceptable");
            } else {
                outOfOrder(append, producerId, firstSequence, "after " + newest);
            }
        } catch (IOException e) {
            append.fail(Errors.KAFKA_STORAGE_ERROR, e.getMessage());
        }
    }

    /** Returns whether the log may have learned the partition's producers from only some of their batches. */
    private boolean hasDerivedProducers(int row) {
        return store.partitions().partition(row) >= PartitionKey.FIRST_MOVED
                || store.partitions().stream(row).isRebuilt();
    }

    /** Completes a duplicate. The original may be uncommitted, so the response waits for all earlier appends. */
    private void duplicate(PartitionAppend append, int row, long baseOffset) {
        append.staged(row, baseOffset);
        append.appended(store.nextLsn());
    }

    private static void outOfOrder(PartitionAppend append, long producerId, int sequence, String when) {
        append.failProvisionally(
                Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "producer " + producerId + " sent sequence " + sequence + " " + when);
    }
}
