package io.braid.broker.archive.online;

import io.braid.broker.access.Authorizer;
import io.braid.broker.component.Component;
import io.braid.broker.group.GroupCoordinator;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.operator.EndRestoreRequest;
import io.braid.broker.operator.ListRestoresRequest;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.RestoreWriteRequest;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.Shards;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;

/** Wires up the restores of one broker. Thread-safe. */
public final class OnlineRestores implements Component {
    private static final long POLL_MS = 200;
    private static final int MAX_WAITING_REQUESTS = 4;

    private final RestoreNode node;
    private final Authorizer authorizer;
    private final RestoreWrites writes;
    private final RestoreDriver driver;
    private final ExecutorService requestThread;

    public OnlineRestores(
            RestoreNode node, Shards shards, GroupCoordinator groups, PeerCalls peers, Authorizer authorizer) {
        this.node = node;
        this.authorizer = authorizer;
        this.requestThread =
                node.runtime().pool("braid-restore-request", 1, 30, new ArrayBlockingQueue<>(MAX_WAITING_REQUESTS));
        this.writes =
                new RestoreWrites(node, new MirrorShardAccess(shards), groups, new StagedReads(node.runtime(), shards));
        this.driver = new RestoreDriver(writes, peers);
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        RestoreRequests requests = new RestoreRequests(node, driver);
        table.vendor(
                OperatorApis.api(OperatorApis.START_RESTORE),
                new RestoreHandler<StartRestoreRequest>(
                        authorizer, requestThread, (access, request) -> List.of(requests.start(access, request))));
        table.vendor(
                OperatorApis.api(OperatorApis.END_RESTORE),
                new RestoreHandler<EndRestoreRequest>(
                        authorizer, requestThread, (access, request) -> List.of(requests.end(access, request))));
        table.vendor(
                OperatorApis.api(OperatorApis.LIST_RESTORES),
                new RestoreHandler<ListRestoresRequest>(
                        authorizer,
                        RespondingHandler.INLINE,
                        (access, request) -> node.image().restores().all()));
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.RESTORE_WRITE, RestoreWriteRequest.class, writes::apply);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        if (node.store().isPresent()) {
            driver.cleanUp();
            scheduler.every(POLL_MS, driver::poll);
        }
    }

    @Override
    public void close() {
        requestThread.shutdown();
        driver.close();
        writes.staged().close();
    }
}
