package io.braid.client.consumer;

import io.braid.client.ClusterClient;
import io.braid.client.consumer.AssignedPartition.Stage;
import io.braid.client.consumer.OffsetRequests.Query;
import io.braid.client.consumer.OffsetRequests.Result;
import io.braid.client.network.Alarm;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.RoutingTable;
import io.braid.protocol.MetadataVersionTag;
import io.braid.protocol.network.LeasedResponse;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out the {@link Fetcher}'s decisions: sends fetches and offset lookups, and passes on the responses. Owned by
 * the event loop; any thread may call {@link #wake}.
 */
@SuppressWarnings("FutureReturnValueIgnored") // dependent stages handle the failure
final class FetchLoop implements ClusterClient.Listener {
    private static final Logger log = LoggerFactory.getLogger(FetchLoop.class);
    private static final int FETCH_VERSIONS = 17;
    private static final int FETCH_VERSIONS_BY_NAME = 12;

    private final ClusterClient cluster;
    private final SharedFetcher shared;
    private final ConsumerConfig config;
    private final ConsumerMetrics metrics;
    private final Commits commits;
    private final ScanLoop scans;
    private final Alarm alarm;
    private final AtomicBoolean routingChanged = new AtomicBoolean();
    private boolean closed;

    FetchLoop(ConsumerParts parts) {
        this.cluster = parts.cluster;
        this.shared = parts.shared;
        this.config = parts.config;
        this.metrics = parts.metrics;
        this.commits = parts.commits;
        this.scans = new ScanLoop(parts);
        this.alarm = new Alarm(cluster.eventLoop(), this::poll);
    }

    /** Signals that there may be work. May be called on any thread. */
    void wake() {
        alarm.now();
    }

    /** Runs one pass: sends lookups and fetches, and schedules the next pass. */
    private void poll() {
        if (closed) {
            return;
        }
        long nowNs = System.nanoTime();
        applyRouting(nowNs);
        long nextNs = Math.min(scans.poll(nowNs), shared.get(fetcher -> fetcher.tick(nowNs)));
        if (shared.get(fetcher -> fetcher.positions.unsettled())) {
            nextNs = Math.min(nextNs, lookUp(nowNs));
        }
        for (FetchSession session : shared.get(fetcher -> fetcher.sessions.sendable(nowNs))) {
            nextNs = Math.min(nextNs, serve(session, nowNs));
        }
        if (nextNs != Long.MAX_VALUE) {
            alarm.at(nowNs + nextNs);
        }
    }

    // ---- fetching

    /** Sends a broker's next fetch. Returns the nanoseconds until the next attempt if the broker is unreachable. */
    private long serve(FetchSession session, long nowNs) {
        Optional<BrokerLink> link = cluster.link(session.broker, nowNs);
        if (link.isEmpty() || !link.get().ready()) {
            shared.change(fetcher -> fetcher.sessions.backToLeaders(session, nowNs));
            if (link.isEmpty()) {
                cluster.refresh();
                return Long.MAX_VALUE;
            }
            long pauseNs = link.get().retryInNs(nowNs);
            return pauseNs > 0 ? pauseNs : Long.MAX_VALUE; // while connecting, the link will notify us
        }
        send(session, link.get());
        return Long.MAX_VALUE;
    }

    private void send(FetchSession session, BrokerLink to) {
        long sentNs = System.nanoTime();
        short version = to.versions()
                .version(ApiKeys.FETCH, shared.get(Fetcher::hasIds) ? FETCH_VERSIONS : FETCH_VERSIONS_BY_NAME);
        FetchSession.Call call = shared.get(fetcher -> fetcher.sessions.next(session, version));
        int maxWaitMs = Math.toIntExact(config.fetchMaxWait().toMillis());
        FetchRequestData request = call.request()
                .setMinBytes(config.fetchMinBytes())
                .setMaxWaitMs(shared.get(fetcher -> fetcher.sessions.maxWaitMs(maxWaitMs, sentNs)))
                .setIsolationLevel(config.isolation().id());
        if (!config.rack().isEmpty()) {
            request.setRackId(config.rack());
        }
        to.sendLeased(ApiKeys.FETCH.id, version, request, config.client().requestTimeout())
                .whenComplete((response, thrown) -> onResponse(call, to, response, thrown, sentNs));
    }

    private void onResponse(
            FetchSession.Call call, BrokerLink from, LeasedResponse leased, Throwable thrown, long sentNs) {
        long nowNs = System.nanoTime();
        if (thrown != null) {
            log.debug("fetch failed broker={} cause={}", call.session().broker, thrown.toString());
            shared.change(fetcher -> {
                if (thrown instanceof IllegalArgumentException) {
                    fetcher.sessions.onUnusable(call, nowNs);
                } else {
                    fetcher.sessions.onLost(call, nowNs);
                }
            });
            wake();
            return;
        }
        if (closed) {
            leased.release();
            return;
        }
        FetchResponseData response = (FetchResponseData) leased.body();
        long bytes = inspect(response);
        metrics.onFetch(nowNs - sentNs, bytes);
        applyRouting(nowNs);
        Frame frame = new Frame((int) bytes, leased::release);
        try {
            boolean stale = shared.get(fetcher -> fetcher.onResponse(call, response, frame, nowNs));
            if (stale) {
                cluster.refresh();
            }
        } catch (RuntimeException e) { // a bug in the client or the broker; a new session may recover
            log.error("cannot process fetch response broker={}", call.session().broker, e);
            shared.change(fetcher -> fetcher.sessions.onUnusable(call, nowNs));
        }
        shared.signal();
        cluster.seen(from, MetadataVersionTag.of(response).orElse(0));
        poll();
    }

    /**
     * Counts partition errors and applies their leader hints, so that partitions move to their new leaders immediately.
     * Returns the total size of the records in bytes.
     */
    private long inspect(FetchResponseData response) {
        long bytes = 0;
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                bytes += data.records() == null ? 0 : data.records().sizeInBytes();
                if (data.errorCode() != Errors.NONE.code()) {
                    onError(response, topic, data);
                }
            }
        }
        return bytes;
    }

    private void onError(FetchResponseData response, FetchableTopicResponse topic, PartitionData data) {
        String name = topic.topic().isEmpty() ? shared.get(fetcher -> fetcher.name(topic.topicId())) : topic.topic();
        log.debug(
                "fetch rejected topic={} partition={} error={}",
                name,
                data.partitionIndex(),
                Errors.forCode(data.errorCode()));
        metrics.onError();
        if (data.currentLeader().leaderId() >= 0) {
            List<BrokerNode> nodes = response.nodeEndpoints().stream()
                    .map(n -> new BrokerNode(n.nodeId(), n.host(), n.port(), n.rack() == null ? "" : n.rack()))
                    .toList();
            cluster.hint(
                    name,
                    data.partitionIndex(),
                    data.currentLeader().leaderId(),
                    data.currentLeader().leaderEpoch(),
                    nodes);
        }
    }

    // ---- lookups

    private long lookUp(long nowNs) {
        List<AssignedPartition> needCommitted =
                shared.get(fetcher -> fetcher.positions.takeUnsettled(Stage.NEEDS_COMMITTED));
        if (!needCommitted.isEmpty()) {
            commits.fetchCommitted(needCommitted);
        }
        return Math.min(sendLookups(Stage.NEEDS_OFFSET, nowNs), sendLookups(Stage.NEEDS_VALIDATION, nowNs));
    }

    private static long timestamp(OffsetReset reset, long wallMs) {
        return switch (reset.kind()) {
            case EARLIEST -> OffsetRequests.EARLIEST;
            case BY_DURATION -> Math.max(0, wallMs - reset.age().toMillis());
            case LATEST, NONE -> OffsetRequests.LATEST;
        };
    }

    /** A partition and the serial number of its lookup. */
    private record PendingLookup(AssignedPartition partition, int lookup) {}

    private long sendLookups(Stage stage, long nowNs) {
        boolean validates = stage == Stage.NEEDS_VALIDATION;
        long wallMs = System.currentTimeMillis();
        Map<Integer, Map<TopicPartition, Query>> byLeader = new HashMap<>();
        Map<TopicPartition, PendingLookup> pending = new HashMap<>();
        shared.change(fetcher -> {
            for (AssignedPartition partition : fetcher.positions.takeUnsettled(stage)) {
                pending.put(partition.name, new PendingLookup(partition, partition.lookups));
                long wanted = validates ? partition.fetchEpoch : timestamp(partition.reset, wallMs);
                byLeader.computeIfAbsent(partition.leader, id -> new HashMap<>())
                        .put(partition.name, new Query(partition.leaderEpoch, wanted));
            }
        });
        byLeader.forEach((leader, queries) -> {
            Optional<BrokerLink> link = cluster.link(leader, nowNs);
            if (link.isEmpty()) {
                cluster.refresh(); // the routing table has no address for the leader
            }
            if (link.filter(BrokerLink::ready).isEmpty()) {
                shared.change(fetcher -> queries.keySet().forEach(at -> {
                    PendingLookup one = pending.get(at);
                    fetcher.lookups.onUnreachable(one.partition(), one.lookup(), nowNs);
                }));
                return;
            }
            CompletableFuture<Map<TopicPartition, Result>> sent = validates
                    ? OffsetRequests.epochEnds(link.get(), queries)
                    : OffsetRequests.offsets(link.get(), queries, config.isolation());
            sent.thenAccept(responses -> {
                responses.forEach((at, response) -> onLookupResult(stage, pending.get(at), response));
                shared.signal();
                wake();
            });
        });
        return shared.get(fetcher -> fetcher.tick(nowNs));
    }

    private void onLookupResult(Stage stage, PendingLookup pending, Result response) {
        long nowNs = System.nanoTime();
        AssignedPartition partition = pending.partition();
        if (response.failure() != null) {
            log.debug(
                    "lookup failed partition={} cause={}",
                    partition.name,
                    response.failure().toString());
            boolean stale = shared.get(
                    fetcher -> fetcher.lookups.onLookupFailed(partition, pending.lookup(), response.failure(), nowNs));
            if (stale) {
                cluster.refresh();
            }
            return;
        }
        shared.change(fetcher -> {
            LookupResponseHandler lookups = fetcher.lookups;
            if (stage == Stage.NEEDS_OFFSET) {
                lookups.onOffset(partition, pending.lookup(), response.offset(), response.leaderEpoch(), nowNs);
            } else {
                lookups.onEpochEnd(partition, pending.lookup(), response.leaderEpoch(), response.offset(), nowNs);
            }
        });
    }

    // ---- cluster events

    @Override
    public void onRouting(RoutingTable table) {
        renewRouting();
    }

    /**
     * Schedules the application of the current routing table. Calls are coalesced, because applying a table visits
     * every partition.
     */
    void renewRouting() {
        routingChanged.set(true);
        wake();
    }

    private void applyRouting(long nowNs) {
        if (routingChanged.compareAndSet(true, false)) {
            scans.keepOnly(cluster.routing().brokers());
            shared.change(fetcher -> fetcher.onRouting(cluster.routing(), nowNs));
        }
    }

    @Override
    public void onReady(BrokerLink link) {
        wake();
    }

    @Override
    public void onDown(BrokerLink link, Throwable cause) {
        alarm.at(System.nanoTime() + Math.max(1, link.retryInNs(System.nanoTime())));
    }

    /** Closes the fetch sessions on the brokers, without waiting for responses. */
    void close() {
        closed = true;
        alarm.cancel();
        long nowNs = System.nanoTime();
        shared.change(fetcher -> {
            for (FetchSession session : fetcher.sessions.all()) {
                Optional<BrokerLink> link = cluster.link(session.broker, nowNs).filter(BrokerLink::ready);
                if (link.isPresent() && session.last().isPresent()) {
                    link.get().requestUpTo(FETCH_VERSIONS, session.last().get(), FetchResponseData.class);
                }
            }
            fetcher.close(nowNs);
        });
        scans.close();
    }
}
