package io.braid.broker.archive.erasure;

import io.braid.broker.access.Authorizer;
import io.braid.broker.archive.OperatorHandler;
import io.braid.broker.component.Component;
import io.braid.broker.erase.LocalErasures;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.operator.AlterErasuresRequest;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.operator.ErasuresResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.Receipts;
import io.braid.broker.peer.CheckErasuresRequest;
import io.braid.broker.peer.MatchKeysRequest;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.schema.registry.ParsedSchemas;
import io.braid.broker.shard.ShardAccess;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.config.TopicScope;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.runtime.Shutdown;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** Wires up the erasure requests and the driver of one broker. Thread-safe. */
public final class ErasureService implements Component {
    private static final long TICK_MS = 250;
    private static final int MAX_WAITING_REQUESTS = 128;
    private static final int MAX_WAITING_SEARCHES = 8;

    private final ErasureNode node;
    private final Authorizer authorizer;
    private final Executor background;
    private final BrokerChecks checks;
    private final KeySearches searches;
    private final ParsedSchemas schemas;
    private final Tombstones.Writer writer;
    private final ErasureDriver driver;
    private final ExecutorService searchThread;
    private final ExecutorService requestThread;
    private final ExecutorService driverThread;
    private final AtomicBoolean driving = new AtomicBoolean();

    public ErasureService(
            ErasureNode node,
            LocalErasures local,
            ShardAccess shards,
            ParsedSchemas schemas,
            Tombstones.Writer writer,
            PeerCalls peers,
            Authorizer authorizer,
            Executor background) {
        this.node = node;
        this.authorizer = authorizer;
        this.background = background;
        this.checks = new BrokerChecks(node, local, peers, background);
        this.driver = new ErasureDriver(node, checks);
        NodeRuntime runtime = node.metadata().runtime();
        this.requestThread =
                runtime.pool("braid-erasure-request", 1, 30, new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS));
        this.driverThread = runtime.pool("braid-erasure-driver", 1, 60, new ArrayBlockingQueue<>(1));
        this.searchThread = runtime.pool("braid-erasure-search", 1, 30, new ArrayBlockingQueue<>(MAX_WAITING_SEARCHES));
        this.searches = new KeySearches(node, shards, peers, searchThread);
        this.schemas = schemas;
        this.writer = writer;
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        ReceiptRequests receipts = new ReceiptRequests(node, authorizer);
        table.vendor(
                OperatorApis.api(OperatorApis.ERASE),
                new OperatorHandler<EraseRequest, EraseResponse>(
                        "erasure",
                        requestThread,
                        (caller, request) -> new NewErasure(
                                        node, checks, searches, schemas, writer, authorizer, caller, request)
                                .run(),
                        (api, error, message) -> new EraseResponse(error, message)));
        table.vendor(
                OperatorApis.api(OperatorApis.LIST_ERASURES),
                new OperatorHandler<>("erasure", background, receipts::list, ErasuresResponse::new));
        table.vendor(
                OperatorApis.api(OperatorApis.ALTER_ERASURES),
                new OperatorHandler<AlterErasuresRequest, ErasuresResponse>(
                        "erasure", requestThread, (caller, request) -> receipts.alter(request), ErasuresResponse::new));
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.CHECK_ERASURES, CheckErasuresRequest.class, checks::serve);
        handlers.respond(ReplicationApis.MATCH_KEYS, MatchKeysRequest.class, searches::serve);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(TICK_MS, () -> {
            if (driver.isDue() && driving.compareAndSet(false, true)) {
                var unused = CompletableFuture.runAsync(driver::run, driverThread)
                        .whenComplete((done, failure) -> driving.set(false));
            }
        });
    }

    /** Counts on the driver only, so that the brokers' metrics add up. */
    private long count(Predicate<Erasure> test) {
        return driver.isChosen()
                ? node.image().erasures().all().stream().filter(test).count()
                : 0;
    }

    public long unfinished() {
        return count(erasure -> !erasure.isFinished());
    }

    public long overdue() {
        return count(erasure -> Receipts.isOverdue(erasure, node.nowMs()));
    }

    public long tooSlow() {
        return driver.tooSlow();
    }

    /** Reports the erasures that an operator should know of, although they are on schedule. */
    public static List<HealthIssue> issues(ClusterImage image) {
        return image.erasures().blocksReadsIn(TopicScope.ALL)
                ? List.of(new HealthIssue(
                        "",
                        false,
                        "erasures",
                        "readers of some topics wait until the restored cluster has erased their records again",
                        "see braid erasures, and add --allow-reads if the readers cannot wait"))
                : List.of();
    }

    @Override
    public void close() {
        requestThread.shutdown();
        searchThread.shutdown();
        Shutdown.drain(driverThread, 1);
    }
}
