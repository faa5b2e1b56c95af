package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.gateway.InternalRequests;
import io.braid.protocol.records.CommandId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * One attempt of a command's transaction. The node begins and ends it, so the user needs permissions only on the topics.
 * Owned by the sender's loop.
 */
final class CommandTransaction {
    private static final byte TRANSACTION_KEY = 1;
    private static final int FIND_VERSION = 4;
    private static final int INIT_VERSION = 5;
    private static final int END_VERSION = 5;

    private final InternalRequests requests;
    private final Sender node;
    private final CommandId id;
    private final boolean hasStateTopic;

    CommandTransaction(InternalRequests requests, Sender from, CommandId id, boolean hasStateTopic) {
        this.requests = requests;
        this.node = SharedWriter.asNode(from);
        this.id = id;
        this.hasStateTopic = hasStateTopic;
    }

    /** Ends any earlier attempt, also on another node, and completes with the producer epoch of this one. */
    CompletableFuture<Integer> begin() {
        var find = new FindCoordinatorRequestData()
                .setKeyType(TRANSACTION_KEY)
                .setCoordinatorKeys(List.of(id.transactionalId()));
        var init = new InitProducerIdRequestData()
                .setTransactionalId(id.transactionalId())
                .setTransactionTimeoutMs(CommandId.TRANSACTION_TIMEOUT_MS);
        CompletableFuture<?> created =
                hasStateTopic ? CompletableFuture.completedFuture(null) : requests.send(node, find, FIND_VERSION, 0);
        return created.thenCompose(found -> requests.send(node, init, INIT_VERSION, 0))
                .thenApply(reply -> {
                    var response = (InitProducerIdResponseData) reply.body();
                    check(response.errorCode(), "begin");
                    return (int) response.producerEpoch();
                });
    }

    /** A commit completes once every partition has its marker. */
    CompletableFuture<Void> end(int epoch, boolean commit) {
        var end = new EndTxnRequestData()
                .setTransactionalId(id.transactionalId())
                .setProducerId(id.producerId())
                .setProducerEpoch((short) epoch)
                .setCommitted(commit);
        return requests.send(node, end, END_VERSION, 0)
                .thenAccept(reply -> check(((EndTxnResponseData) reply.body()).errorCode(), "end"));
    }

    /** Returns whether a batch was rejected because its transaction has timed out, or a retry has replaced it. */
    static boolean isOver(Errors error) {
        return error == Errors.INVALID_PRODUCER_EPOCH
                || error == Errors.PRODUCER_FENCED
                || error == Errors.INVALID_PRODUCER_ID_MAPPING
                || error == Errors.INVALID_TXN_STATE
                || error == Errors.TRANSACTION_ABORTABLE;
    }

    /** Any error is retriable, because the next attempt finds the outcome in the partitions. */
    static void check(short code, String step) {
        Errors error = Errors.forCode(code);
        if (error != Errors.NONE) {
            throw Errors.COORDINATOR_NOT_AVAILABLE.exception(
                    "the transaction of the append could not " + step + " (" + error + "); retry");
        }
    }
}
