package io.braid.broker.shard.replica;

import io.braid.log.table.ProducerTable;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import org.apache.kafka.common.protocol.Errors;

/** Recognizes the batches of a {@link CommandId} that a partition has already stored. Stateless; runs on the shard thread. */
final class CommandCheck {
    private CommandCheck() {}

    /** Returns true if the partition lacks the command. Otherwise completes the append, once all earlier entries are committed. */
    static boolean isNew(PartitionAppend append, int row, ShardStore store) {
        ProducerTable producers = store.producers();
        int known = row < 0 ? -1 : producers.find(row, append.producerId());
        if (known < 0 || producers.lastSequence(known) < 0) {
            return true;
        }
        int delta = producers.lastOffsetDelta(known);
        int digest = (producers.lastSequence(known) - delta) & Integer.MAX_VALUE;
        var stored = new Precondition.StoredCommand(digest, producers.commandTimestampMs(known));
        if (store.transactions().firstOffset(row, append.producerId()) >= 0) {
            reject(append, KeyCondition.UNDECIDED, "an earlier attempt of this append is still running", false, store);
        } else if (digest
                != BatchHeader.baseSequence(append.batch(), append.batch().position())) {
            String message = "the id was already used for other records";
            long end = producers.lastOffset(known) + 1;
            append.decided(
                    new Precondition.Verdict(CommandId.REUSED, message, true, false, end, null, stored),
                    store.nextLsn());
        } else {
            append.staged(row, producers.lastOffset(known) - delta);
            append.decided(new Precondition.Verdict(Errors.NONE, null, true, false, -1, null, stored), store.nextLsn());
        }
        return false;
    }

    /** Responds to a batch that only asks for its command. The row may be -1. */
    static void query(PartitionAppend query, int row, ShardStore store) {
        if (isNew(query, row, store)) {
            reject(query, CommandId.UNKNOWN, "the partition has no append with this id", true, store);
        }
    }

    private static void reject(
            PartitionAppend append, Errors error, String message, boolean needsProof, ShardStore store) {
        append.decided(new Precondition.Verdict(error, message, true, needsProof, -1, null), store.nextLsn());
    }
}
