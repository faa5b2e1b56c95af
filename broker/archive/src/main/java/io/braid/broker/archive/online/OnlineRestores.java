package io.braid.broker.archive.online;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.archive.OperatorHandler;
import io.braid.broker.archive.OperatorHandler.Operation;
import io.braid.broker.component.Component;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.RespondingHandler;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.operator.EndRestoreRequest;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.RestoresResponse;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.RestoreWriteRequest;
import io.braid.broker.replication.PeerCalls;
import io.braid.broker.shard.MirrorShardAccess;
import io.braid.broker.shard.Shards;
import io.braid.image.Restore;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import org.apache.kafka.common.protocol.ApiMessage;

/** Wires up the restores of one broker. Thread-safe. */
public final class OnlineRestores implements Component {
    private static final long POLL_MS = 200;
    private static final long REPAIR_POLL_MS = 1000;
    private static final int MAX_WAITING_REQUESTS = 4;

    private final RestoreNode node;
    private final Authorizer authorizer;
    private final RestoreWrites writes;
    private final RestoreDriver driver;
    private final PointRepairs repairs;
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
        this.repairs = new PointRepairs(node, shards);
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        RestoreRequests requests = new RestoreRequests(node, driver);
        add(
                table,
                OperatorApis.START_RESTORE,
                requestThread,
                (Caller caller, StartRestoreRequest request) ->
                        List.of(requests.start(new RestoreAccess(authorizer, caller), request)));
        add(
                table,
                OperatorApis.END_RESTORE,
                requestThread,
                (Caller caller, EndRestoreRequest request) ->
                        List.of(requests.end(new RestoreAccess(authorizer, caller), request)));
        add(
                table,
                OperatorApis.LIST_RESTORES,
                RespondingHandler.INLINE,
                (caller, request) -> node.image().restores().all());
    }

    private static <Q extends ApiMessage> void add(
            HandlerTable.Builder table, short api, Executor thread, Operation<Q, List<Restore>> operation) {
        Operation<Q, RestoresResponse> responding = (caller, request) -> new RestoresResponse(
                api,
                operation.run(caller, request).stream()
                        .map(OnlineRestores::forClients)
                        .toList());
        table.vendor(
                OperatorApis.api(api), new OperatorHandler<>("restore", thread, responding, RestoresResponse::new));
    }

    /** Clients see the phases of a replacement as part of the copying. */
    private static Restore forClients(Restore restore) {
        return restore.isReplacing()
                ? restore.with(Restore.Phase.COPYING, restore.progress(), restore.error())
                : restore;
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
            scheduler.every(REPAIR_POLL_MS, repairs::poll);
        }
    }

    @Override
    public void close() {
        requestThread.shutdown();
        repairs.close();
        driver.close();
        writes.staged().close();
    }
}
