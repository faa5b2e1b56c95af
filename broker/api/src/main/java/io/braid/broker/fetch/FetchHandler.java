package io.braid.broker.fetch;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.handler.ApiHandler;
import io.braid.broker.handler.ClientSoftware;
import io.braid.broker.handler.LeaderEpochs;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.shard.Shards;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.broker.view.SkippedRecords;
import io.braid.broker.view.TopicNames;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.fetch.CorruptionTag;
import io.braid.protocol.fetch.FetchKey;
import io.braid.protocol.fetch.GivenUpTag;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Fetch (versions 4 to 18) for consumers, with long polling and incremental fetch sessions (KIP-227).
 *
 * <p>Thread-safe. A connection's event loop owns that connection's state and serves its fetches in order.
 */
public final class FetchHandler implements ApiHandler {
    private static final int INITIAL_EPOCH = 0;
    private static final int FINAL_EPOCH = -1;
    private static final byte READ_COMMITTED = 1;
    private static final int CONSUMER = -1;
    /** The replica id of kafka-replica-verification: a consumer that may read from any replica. */
    private static final int VERIFIER = -2;

    private static final short FIRST_FLEXIBLE_VERSION = 12;
    private static final short FIRST_VERSION_WITH_TOPIC_IDS = 13;

    /** The maximum wait while request memory is scarce; equal to the default of Kafka's consumer. */
    private static final int SCARCE_MEMORY_WAIT_MS = 500;

    private final FetchService service;
    private final SessionRejections rejections;
    private final Set<ViewConnection> viewConnections = ConcurrentHashMap.newKeySet();
    private final TrafficListener traffic;
    private final Authorizer authorizer;
    private final Function<RequestContext, ReadQuota> quotas;

    /**
     * @param rackAware whether to redirect consumers to a replica in their rack (KIP-392)
     * @param readers a bounded executor for reads that may block on disk
     * @param quotas returns the quota of the client that sent a fetch
     */
    public FetchHandler(
            int brokerId,
            boolean rackAware,
            Shards shards,
            MetadataSource metadata,
            BooleanSupplier hasLiveSession,
            Executor readers,
            FetchLimits limits,
            TrafficListener traffic,
            Authorizer authorizer,
            Function<RequestContext, ReadQuota> quotas) {
        this.service = new FetchService(
                shards,
                metadata,
                hasLiveSession,
                shardId -> shards.confirmLeader(shardId, LeaderEpochs.MAX_WAIT_MS),
                new TopicNames(),
                new SkippedRecords(metadata.runtime()),
                new ReplicaSelector(brokerId, rackAware),
                readers,
                PooledByteBufAllocator.DEFAULT,
                limits,
                new FetchBudget(limits.maxHeldBytes(), limits.sessionHeap().isPerUser()),
                new AtomicInteger());
        this.rejections = new SessionRejections(metadata.runtime());
        this.traffic = traffic;
        this.authorizer = authorizer;
        this.quotas = quotas;
    }

    /** Returns the number of fetches that are waiting for data. */
    public int waiting() {
        return service.waiting().get();
    }

    /** Returns the size in bytes of the fetched records that are in memory and not yet sent. */
    public long heldBytes() {
        return service.budget().heldBytes();
    }

    /** Returns the cache of the views' topic names, which queues also use. */
    public TopicNames topicNames() {
        return service.names();
    }

    /** Returns the record of readers that have missed records, to which scans also report. */
    public SkippedRecords skipped() {
        return service.skipped();
    }

    Set<ViewConnection> viewConnections() {
        return viewConnections;
    }

    public FetchLimits limits() {
        return service.limits();
    }

    /** Returns the budget for unsent records, which share fetches also use. */
    public FetchBudget budget() {
        return service.budget();
    }

    /** Returns the record of sessions that did not fit, to which the gateway also reports. */
    public SessionRejections rejections() {
        return rejections;
    }

    /** Returns the number of open incremental fetch sessions. */
    public int sessions() {
        return (int) service.limits().sessionSlots().used();
    }

    /**
     * Makes the connection's waiting fetch respond with the data available now. Call on the connection's event loop.
     */
    public void endWait(ConnectionState connection) {
        connection.get(Client.class).ifPresent(client -> {
            if (client.round != null) {
                client.round.expire();
            }
        });
    }

    @Override
    public void handle(RequestContext ctx) {
        FetchRequestData request = (FetchRequestData) ctx.body();
        if (replicaId(request) != CONSUMER && replicaId(request) != VERIFIER) {
            // Replicas fetch only on the inter-broker listener, and a client must not impersonate one.
            ctx.reply(failed(Errors.INVALID_REQUEST, FetchSession.NO_SESSION));
            return;
        }
        if (ctx.connection().closed()) {
            // A gateway still forwards its client's queued fetches. Nothing would release their session.
            ctx.reply(failed(Errors.NONE, FetchSession.NO_SESSION));
            return;
        }
        Optional<Client> known = ctx.connection().get(Client.class);
        Client client = known.orElseGet(() -> newClient(ctx.connection(), Caller.of(ctx)));
        client.fetches.add(ctx);
        if (client.fetches.size() == 1) {
            serve(client);
        }
    }

    /** The fetches of one connection, in order. Owned by its event loop. */
    private final class Client {
        final EventExecutor eventLoop;
        final ReaderTrails.Reader consumer;
        final FetchBudget budget;
        final FetchSessions sessions;
        final ViewConnection views;
        final ArrayDeque<RequestContext> fetches = new ArrayDeque<>();
        FetchRound round;

        Client(ConnectionState connection, Caller caller) {
            this.eventLoop = connection.eventLoop();
            this.consumer = SkippedRecords.newReader(caller);
            this.views = new ViewConnection(caller);
            this.budget = service.budget().forConnection(caller.principal());
            this.sessions =
                    new FetchSessions(connection.runtime(), service.limits(), rejections, connection.principal());
        }
    }

    private Client newClient(ConnectionState connection, Caller caller) {
        Client client = new Client(connection, caller);
        connection.put(client);
        connection.onClose(() -> {
            if (client.round != null) {
                client.round.abandon();
            }
            // Even an abandoned request needs a reply, which releases its frame.
            client.fetches.forEach(ctx -> ctx.reply(failed(Errors.NONE, FetchSession.NO_SESSION)));
            client.fetches.clear();
            client.sessions.all().forEach(s -> InterestRemovals.removeAll(s, service.shards()));
            client.sessions.clear();
            viewConnections.remove(client.views);
        });
        return client;
    }

    private void serve(Client client) {
        RequestContext ctx = client.fetches.peek();
        FetchRequestData request = (FetchRequestData) ctx.body();
        int id = request.sessionId();
        int epoch = request.sessionEpoch();
        if (epoch == FINAL_EPOCH || epoch == INITIAL_EPOCH) {
            end(client, id);
            boolean wantsSession = epoch == INITIAL_EPOCH && ctx.apiVersion() >= 7;
            int newId = wantsSession ? client.sessions.allocate(partitionCount(request)) : FetchSession.NO_SESSION;
            FetchSession session = new FetchSession(newId, namesById(ctx), client.eventLoop);
            update(ctx, session, request);
            if (newId != FetchSession.NO_SESSION) {
                session.advanceEpoch();
                client.sessions.add(session);
            }
            run(client, ctx, session, newId != FetchSession.NO_SESSION, true);
            return;
        }
        if (client.views.takeNeedsFullFetch()) {
            end(client, id);
        }
        FetchSession session = client.sessions.get(id);
        if (session == null) {
            done(client, ctx, failed(Errors.FETCH_SESSION_ID_NOT_FOUND, FetchSession.NO_SESSION));
        } else if (epoch != session.nextEpoch()) {
            done(client, ctx, failed(Errors.INVALID_FETCH_SESSION_EPOCH, id));
        } else if (session.byTopicId() != namesById(ctx)) {
            // The client switched between topic ids and topic names, so it must start a new session.
            done(client, ctx, failed(Errors.FETCH_SESSION_TOPIC_ID_ERROR, id));
        } else {
            session.advanceEpoch();
            update(ctx, session, request);
            if (client.sessions.tryReserve(id, session.size())) {
                run(client, ctx, session, true, false);
            } else { // like an eviction in Kafka: the client continues with a full fetch
                end(client, id);
                done(client, ctx, failed(Errors.FETCH_SESSION_ID_NOT_FOUND, FetchSession.NO_SESSION));
            }
        }
    }

    private void end(Client client, int id) {
        FetchSession old = client.sessions.get(id);
        if (old != null) {
            client.sessions.remove(old);
            InterestRemovals.removeAll(old, service.shards());
        }
    }

    /** Returns the number of partitions that a request lists. */
    public static int partitionCount(FetchRequestData request) {
        return request.topics().stream()
                .mapToInt(topic -> topic.partitions().size())
                .sum();
    }

    private void update(RequestContext ctx, FetchSession session, FetchRequestData request) {
        boolean byId = namesById(ctx);
        for (FetchRequestData.FetchTopic topic : request.topics()) {
            for (FetchRequestData.FetchPartition p : topic.partitions()) {
                session.addOrGet(FetchKey.of(byId, topic.topicId(), topic.topic(), p.partition()))
                        .update(p.fetchOffset(), p.partitionMaxBytes(), p.currentLeaderEpoch(), p.lastFetchedEpoch());
            }
        }
        InterestRemovals removals = new InterestRemovals(session);
        for (FetchRequestData.ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int partition : topic.partitions()) {
                session.forget(FetchKey.of(byId, topic.topicId(), topic.topic(), partition), removals);
            }
        }
        removals.submit(service.shards());
    }

    private static boolean namesById(RequestContext ctx) {
        return ctx.apiVersion() >= FIRST_VERSION_WITH_TOPIC_IDS;
    }

    private void run(Client client, RequestContext ctx, FetchSession session, boolean keeps, boolean fullResponse) {
        FetchRequestData request = (FetchRequestData) ctx.body();
        Caller caller = Caller.of(ctx);
        int maxBytes = Math.min(request.maxBytes(), service.limits().maxResponseBytes());
        int minBytes = session.size() == 0 && !keeps ? 0 : Math.min(request.minBytes(), maxBytes);
        client.round = new FetchRound(
                service,
                session,
                client.eventLoop,
                new FetchParams(
                        keeps,
                        fullResponse,
                        request.isolationLevel() == READ_COMMITTED,
                        minBytes,
                        maxBytes,
                        Math.min(
                                Math.max(request.maxWaitMs(), 0),
                                ctx.isMemoryScarce()
                                        ? SCARCE_MEMORY_WAIT_MS
                                        : service.limits().maxWaitMs()),
                        topic -> authorizer.allowsOnTopic(caller, AclOperation.READ, topic),
                        topic -> authorizer.allowsReadOfCovered(caller, topic),
                        request.rackId(),
                        ctx.listener(),
                        replicaId(request) == VERIFIER,
                        client.consumer,
                        client.budget),
                quotas.apply(ctx),
                found -> {
                    for (FetchPartition p : found) {
                        if (p.source() instanceof ViewSource && !caller.isHttp()) {
                            viewConnections.add(client.views);
                            client.views.onFetched(service.image(), p);
                        }
                    }
                    client.round = null;
                    FetchResponseData response = response(ctx, session, found);
                    if (keeps && !retain(client, session) && fullResponse) {
                        response.setSessionId(FetchSession.NO_SESSION);
                    }
                    done(client, ctx, response);
                });
        client.round.start();
    }

    /** Shrinks a session after a round. If it still does not fit, ends it and returns false. */
    private boolean retain(Client client, FetchSession session) {
        session.endRound();
        boolean fits = client.sessions.trySettle(session);
        if (!fits) {
            end(client, session.id());
        }
        return fits;
    }

    private void done(Client client, RequestContext ctx, FetchResponseData response) {
        client.fetches.poll();
        // A gateway may send its next fetch from within reply, in which case handle has already served it.
        RequestContext next = client.fetches.peek();
        ctx.reply(response);
        if (next != null && next.equals(client.fetches.peek())) {
            serve(client);
        }
    }

    private FetchResponseData response(RequestContext ctx, FetchSession session, List<FetchPartition> found) {
        boolean byId = namesById(ctx);
        FetchResponseData response =
                new FetchResponseData().setSessionId(session.id()).setErrorCode(Errors.NONE.code());
        FetchResponseData.FetchableTopicResponse topic = null;
        FetchKey last = null;
        for (FetchPartition p : found) {
            if (last == null || !sameTopic(last, p.key())) {
                topic = new FetchResponseData.FetchableTopicResponse();
                if (byId) {
                    topic.setTopicId(p.key().topicId());
                } else {
                    topic.setTopic(p.key().topic());
                }
                response.responses().add(topic);
                last = p.key();
            }
            topic.partitions().add(partition(ctx, response, p));
            p.markSent();
        }
        if (ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION) {
            MetadataVersionTag.add(response, service.image().version());
        }
        return response;
    }

    private static boolean sameTopic(FetchKey a, FetchKey b) {
        return a.byId() ? a.topicId().equals(b.topicId()) : a.topic().equals(b.topic());
    }

    private FetchResponseData.PartitionData partition(
            RequestContext ctx, FetchResponseData response, FetchPartition p) {
        if (p.error() != Errors.NONE) {
            traffic.rejected(ApiKeys.FETCH, p.error());
        } else if (p.records().sizeInBytes() > 0) {
            traffic.fetched(
                    p.topicId(), p.key().partition(), p.shardId(), p.records().sizeInBytes());
        }
        FetchResponseData.PartitionData data = new FetchResponseData.PartitionData()
                .setPartitionIndex(p.key().partition())
                .setErrorCode(p.error().code())
                .setHighWatermark(-1)
                .setLastStableOffset(-1)
                .setLogStartOffset(-1)
                .setPreferredReadReplica(p.preferredReplica())
                .setRecords(p.takeRecords());
        if (p.error() == Errors.NONE) {
            data.setHighWatermark(p.highWatermark())
                    .setLastStableOffset(p.lastStableOffset())
                    .setLogStartOffset(p.logStartOffset());
            long givenUp = data.records().sizeInBytes() > 0 && ctx.apiVersion() >= FIRST_FLEXIBLE_VERSION
                    ? p.lastGivenUp()
                    : -1;
            if (givenUp >= 0 && givenUp >= p.fetchOffset()) {
                GivenUpTag.add(data, givenUp);
            }
        } else {
            data.setErrorCode(ClientSoftware.of(ctx.connection()).fetchError(data.errorCode()));
        }
        p.takeCorruption().ifPresent(description -> reportCorruption(ctx.apiVersion(), data, p.shardId(), description));
        p.divergence()
                .ifPresent(
                        end -> data.divergingEpoch().setEpoch(end.leaderEpoch()).setEndOffset(end.endOffset()));
        if (((FetchRequestData) ctx.body()).isolationLevel() == READ_COMMITTED && p.error() == Errors.NONE) {
            data.setAbortedTransactions(p.aborted());
        }
        if (ctx.apiVersion() >= 16 && PartitionLeaderHints.isStale(p.error())) {
            PartitionLeaderHints.of(service.image(), p.topicId(), p.key().partition(), ctx)
                    .ifPresent(hint -> {
                        data.currentLeader().setLeaderId(hint.leaderId()).setLeaderEpoch(hint.leaderEpoch());
                        if (response.nodeEndpoints().find(hint.leaderId()) == null) {
                            response.nodeEndpoints()
                                    .add(new FetchResponseData.NodeEndpoint()
                                            .setNodeId(hint.leaderId())
                                            .setHost(hint.host())
                                            .setPort(hint.port())
                                            .setRack(hint.rack()));
                        }
                    });
        }
        return data;
    }

    /** Lets clients retry silently while another replica can take over. Otherwise, they report the error to their applications. */
    private void reportCorruption(int version, FetchResponseData.PartitionData data, int shardId, String description) {
        if (version >= FIRST_FLEXIBLE_VERSION) {
            CorruptionTag.add(data, description);
        }
        if (service.shards().isBeyondRepair(shardId)
                || service.image()
                        .shard(shardId)
                        .filter(shard -> shard.isr().size() <= 1)
                        .isPresent()) {
            data.setErrorCode(Errors.CORRUPT_MESSAGE.code());
        }
    }

    private static FetchResponseData failed(Errors error, int sessionId) {
        return new FetchResponseData().setErrorCode(error.code()).setSessionId(sessionId);
    }

    private static int replicaId(FetchRequestData request) {
        return request.replicaState().replicaId() != CONSUMER
                ? request.replicaState().replicaId()
                : request.replicaId();
    }
}
