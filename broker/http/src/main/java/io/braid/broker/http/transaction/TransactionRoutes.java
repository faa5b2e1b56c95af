package io.braid.broker.http.transaction;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.operations.Listings;
import io.braid.broker.transaction.OpenPartition;
import io.braid.protocol.json.Fields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** The routes that list, describe and abort transactions. Thread-safe. */
public record TransactionRoutes(Cluster cluster) {
    private static final int DESCRIBE_VERSION = 0;
    private static final int INIT_VERSION = 4;
    private static final String ONGOING = "Ongoing";

    /** The states in which a transaction blocks {@code read_committed} consumers. */
    private static final List<String> OPEN = List.of(ONGOING, "PrepareCommit", "PrepareAbort", "PrepareEpochFence");

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/transactions", this::list, "open", "contains", "after", "limit"),
                Route.get(
                        "/v1/transactions/{id}",
                        call -> find(call, AclOperation.DESCRIBE).thenApply(described -> toResponse(call, described))),
                Route.post("/v1/transactions/{id}/abort", this::abort));
    }

    /** A substring search covers one page of the coordinators, and reports how many ids that is. */
    private CompletableFuture<Response> list(Call call) {
        Paging paging = Paging.of(call.query());
        List<String> states = call.query().flag("open") ? OPEN : List.of();
        return new Listings(call.client().coordinators(cluster.image()))
                .transactions(states, -1, paging.after())
                .thenCompose(response -> {
                    ListPage<String> ids = new ListPage<>(
                            response.entries().stream()
                                    .map(ListTransactionsResponseData.TransactionState::transactionalId)
                                    .toList(),
                            response.next(),
                            response.partial());
                    return ids.filter(paging::matches)
                            .limit(paging.limit(), id -> id)
                            .lookUp(
                                    call.client().runtime(),
                                    id -> id,
                                    id -> describe(call.client(), id)
                                            .thenApply(found -> found.map(described -> summary(call, described))))
                            .thenApply(page -> page.toResponse(
                                    "transactions",
                                    summary -> summary,
                                    ids.scanned(paging, id -> id, page.next())
                                            .withAll(call.client().unresponsiveBrokers())));
                });
    }

    /** Returns empty if the id does not exist. */
    private static CompletableFuture<Optional<TransactionState>> describe(Client client, String id) {
        return client.request(
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)),
                        DESCRIBE_VERSION,
                        DescribeTransactionsResponseData.class)
                .thenApply(response -> {
                    TransactionState state = response.transactionStates().get(0);
                    if (state.errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code()) {
                        return Optional.empty();
                    }
                    HttpError.check(state.errorCode(), "");
                    return Optional.of(state);
                });
    }

    /** Describes the transaction in the path, if the caller may perform an operation on it. */
    private CompletableFuture<TransactionState> find(Call call, AclOperation operation) {
        String id = call.path("id");
        if (!cluster.authorizer().allows(call.caller(), operation, ResourceType.TRANSACTIONAL_ID, id)) {
            throw HttpError.of(
                    Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    "no " + operation + " permission on transactional id " + id);
        }
        HttpError missing =
                HttpError.of(Errors.TRANSACTIONAL_ID_NOT_FOUND, "transactional id " + id + " does not exist");
        if (cluster.image().topic(Topic.TRANSACTION_STATE_TOPIC_NAME).isEmpty()) {
            throw missing; // without a coordinator, the request would time out
        }
        return describe(call.client(), id).thenApply(found -> found.orElseThrow(() -> missing));
    }

    /** Aborts by initializing a new producer epoch, as Kafka's {@code fenceProducers} does. */
    private CompletableFuture<Response> abort(Call call) {
        return find(call, AclOperation.WRITE)
                .thenCompose(before -> {
                    String id = before.transactionalId();
                    call.checkPreconditions("transactional id " + id, true);
                    if (!before.transactionState().equals(ONGOING)) {
                        throw new HttpError(
                                HttpResponseStatus.CONFLICT,
                                Errors.INVALID_TXN_STATE.name(),
                                "the transaction of " + id + " is in state " + before.transactionState()
                                        + "; you can abort only a transaction in state " + ONGOING);
                    }
                    InitProducerIdRequestData fence = new InitProducerIdRequestData()
                            .setTransactionalId(id)
                            .setTransactionTimeoutMs(before.transactionTimeoutMs());
                    return call.client().request(fence, INIT_VERSION, InitProducerIdResponseData.class);
                })
                .thenCompose(fenced -> {
                    if (fenced.errorCode() != Errors.CONCURRENT_TRANSACTIONS.code()) { // the transaction is ending
                        HttpError.check(fenced.errorCode(), "");
                    }
                    return find(call, AclOperation.DESCRIBE);
                })
                .thenApply(described -> toResponse(call, described));
    }

    private static Response toResponse(Call call, TransactionState state) {
        Stream<Fields> topics = topics(state)
                .map(topic -> Fields.of("name", topic.topic())
                        .with("partitions", topic.partitions().stream().sorted()));
        return Response.json(summary(call, state).with("topics", topics));
    }

    /** Omits the list of partitions, which a page must not retain. */
    private static Fields summary(Call call, TransactionState state) {
        int partitions =
                topics(state).mapToInt(topic -> topic.partitions().size()).sum();
        boolean open = OPEN.contains(state.transactionState()) && state.transactionStartTimeMs() >= 0;
        return Fields.of("id", state.transactionalId())
                .with("state", state.transactionState())
                .with("producerId", state.producerId())
                .with("producerEpoch", state.producerEpoch())
                .with("timeoutMs", state.transactionTimeoutMs())
                .with("partitions", partitions)
                .withIf(
                        state.topics().find(OpenPartition.UNAVAILABLE_SHARD) != null,
                        "incomplete",
                        "a shard of the transaction is unavailable; find it with braid health")
                .withIf(open, "openMs", Math.max(0, call.client().runtime().wallMs() - state.transactionStartTimeMs()));
    }

    private static Stream<TopicData> topics(TransactionState state) {
        return state.topics().stream().filter(topic -> !topic.topic().equals(OpenPartition.UNAVAILABLE_SHARD));
    }
}
