package io.braid.broker.mirror.sync;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;

/**
 * Waits for the source's open transactions, which is much cheaper than searching all pairs of a group and a partition for
 * their offsets. Blocks.
 */
record SourceTransactions(Admin admin) {
    private static final int ATTEMPTS = 10;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final List<TransactionState> OPEN =
            List.of(TransactionState.ONGOING, TransactionState.PREPARE_COMMIT);

    /** An id that only a permission on all ids covers. Listings omit the ids that the link may not describe. */
    private static final String ANY_ID = "~braid-mirror-permission-check";

    /** Returns whether all transactions that were open at the call have ended. Returns false in case of doubt. */
    boolean awaitEnd() {
        try {
            var state = SourceCalls.awaitUnless(
                    "describe the transaction topic",
                    admin.describeTopics(List.of(Topic.TRANSACTION_STATE_TOPIC_NAME))
                            .topicNameValues()
                            .get(Topic.TRANSACTION_STATE_TOPIC_NAME),
                    UnknownTopicOrPartitionException.class::isInstance);
            // Describing a transaction would create the topic.
            return state.isEmpty()
                    || (state.get().partitions().stream()
                                    .allMatch(one ->
                                            one.leader() != null && one.leader().id() >= 0)
                            && awaitListed());
        } catch (SyncException e) {
            return false; // the source is older than Kafka 3.0, or denies a request
        }
    }

    private boolean awaitListed() {
        Map<String, Long> open = startTimes(List.of(ANY_ID));
        var listing = admin.listTransactions(new ListTransactionsOptions().filterStates(OPEN));
        open.putAll(startTimes(SourceCalls.await("list the transactions", listing.all()).stream()
                .map(TransactionListing::transactionalId)
                .toList()));
        for (int attempt = 0; attempt < ATTEMPTS && !open.isEmpty(); attempt++) {
            LockSupport.parkNanos(PAUSE_NS);
            open.entrySet().retainAll(startTimes(List.copyOf(open.keySet())).entrySet());
        }
        return open.isEmpty();
    }

    /** Returns the start of each id's open transaction, which distinguishes it from the producer's next one. */
    private Map<String, Long> startTimes(List<String> ids) {
        Map<String, Long> times = new HashMap<>();
        for (List<String> page : Pages.of(ids, KafkaCatalog.PAGE)) {
            var described = admin.describeTransactions(page);
            for (String id : page) {
                SourceCalls.awaitUnless(
                                "describe a transaction",
                                described.description(id),
                                TransactionalIdNotFoundException.class::isInstance)
                        .filter(found -> OPEN.contains(found.state()))
                        .ifPresent(found ->
                                times.put(id, found.transactionStartTimeMs().orElse(-1)));
            }
        }
        return times;
    }
}
