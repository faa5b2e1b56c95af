package io.braid.broker.replication;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.SimilarIssues;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicaLogRequest;
import io.braid.broker.peer.ReplicaLogResponse;
import io.braid.broker.peer.ReplicaTailRequest;
import io.braid.broker.peer.ReplicaTailResponse;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.ShardReplication;
import io.braid.broker.shard.replica.LogComparison;
import io.braid.controller.ReplicaLog;
import io.braid.controller.UncleanElections;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers shards whose ISR is empty: queries their replicas, and submits the result of the {@link LogComparison} to
 * the controllers. Each shard has at most one attempt in flight, which is repeated until it has a leader. Thread-safe.
 */
public final class ShardRecovery implements Component {
    private static final Logger LOG = LoggerFactory.getLogger(ShardRecovery.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final int self;
    private final MetadataSource metadata;
    private final ShardReplication shards;
    private final LogVerifier verifier;
    private final PeerCalls peers;
    private final TailCopies tails;
    private final Set<Integer> inFlight = ConcurrentHashMap.newKeySet();
    private final Map<Integer, LogComparison.Outcome> logged = new ConcurrentHashMap<>();
    private final LongAdder missingLogElections = new LongAdder();
    private volatile long uncleanElections;

    public ShardRecovery(
            int self,
            MetadataSource metadata,
            ShardReplication shards,
            LogVerifier verifier,
            PeerCalls peers,
            Executor reads) {
        this.verifier = verifier;
        this.self = self;
        this.metadata = metadata;
        this.shards = shards;
        this.peers = peers;
        this.tails = new TailCopies(shards, peers, reads);
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.REPLICA_LOG, ReplicaLogRequest.class, this::describe);
        handlers.respond(
                ReplicationApis.REPLICA_TAIL,
                ReplicaTailRequest.class,
                request -> isOwn(request.clusterId())
                        ? tails.serve(request)
                        : CompletableFuture.completedFuture(new ReplicaTailResponse()));
    }

    private boolean isOwn(String clusterId) {
        return clusterId.equals(metadata.image().clusterId());
    }

    private CompletableFuture<ReplicaLogResponse> describe(ReplicaLogRequest request) {
        if (!isOwn(request.clusterId())) {
            return CompletableFuture.completedFuture(new ReplicaLogResponse());
        }
        // An operator may have to choose a log, so the replicas repair each other first.
        metadata.image()
                .shard(request.shardId())
                .filter(shard -> shard.isr().isEmpty())
                .ifPresent(shard -> verifier.suggest(shard.id(), shard.version()));
        if (request.donorId() >= 0) {
            tails.start(request.clusterId(), request.shardId(), request.donorId());
        }
        return metadata.runtime()
                .completeOnTimeout(shards.describeLog(request.shardId()), Optional.empty(), TIMEOUT.toMillis())
                .thenApply(log -> new ReplicaLogResponse(
                        log,
                        log.map(ReplicaLog::loss).orElse(ReplicaLog.Loss.NONE),
                        log.map(ReplicaLog::removedEndLsn).orElse(0L),
                        log.map(ReplicaLog::toleratedLsn).orElse(0L)));
    }

    /** Returns the number of elections without the log of the last ISR member, which may have had more records. */
    public long missingLogElections() {
        return missingLogElections.sum() + uncleanElections;
    }

    /** Returns what each shard waits for, if this broker compares its logs. */
    public List<HealthIssue> issues() {
        ClusterImage image = metadata.image();
        return SimilarIssues.first(new TreeMap<>(logged)
                .entrySet().stream()
                        .filter(one -> one.getValue().election().isEmpty())
                        .filter(one -> image.shard(one.getKey())
                                .filter(shard -> LogComparison.isDue(image, shard, self))
                                .isPresent())
                        .map(one -> Alert.SHARDS_OFFLINE.issue(
                                "shard " + one.getKey(),
                                "the shard waits for an election, because "
                                        + one.getValue().reason(),
                                "start any of its brokers that is down; only if that data is gone for good, compare the logs with braid shards replicas "
                                        + one.getKey() + ", and continue with braid shards elect " + one.getKey()
                                        + " --unclean"))
                        .toList());
    }

    /** Starts the comparisons that are due. Call once the broker is serving. */
    public void poll() {
        ClusterImage image = metadata.image();
        logged.keySet()
                .removeIf(id ->
                        image.shard(id).filter(shard -> shard.isr().isEmpty()).isEmpty());
        long unclean = UncleanElections.count(image, self);
        if (unclean > uncleanElections) {
            LOG.warn(
                    "event=unclean_election count={} shards={}",
                    unclean - uncleanElections,
                    UncleanElections.lastShards(image, self));
        }
        uncleanElections = unclean;
        for (ShardImage shard : image.shards()) {
            if (LogComparison.isDue(image, shard, self) && inFlight.add(shard.id())) {
                var unused = queryAll(image, shard)
                        .thenCompose(logs -> elect(shard, logs))
                        .whenComplete((done, failure) -> inFlight.remove(shard.id()));
            }
        }
    }

    private CompletableFuture<List<ReplicaLog>> queryAll(ClusterImage image, ShardImage shard) {
        List<CompletableFuture<Optional<ReplicaLog>>> queries = shard.replicas().stream()
                .filter(id -> LogComparison.isRunning(image, id))
                .map(id -> query(id, new ReplicaLogRequest(image.clusterId(), shard.id(), -1)))
                .toList();
        return Futures.all(queries)
                .thenApply(logs -> logs.stream().flatMap(Optional::stream).toList());
    }

    private CompletableFuture<Optional<ReplicaLog>> query(int brokerId, ReplicaLogRequest request) {
        CompletableFuture<ReplicaLogResponse> response = brokerId == self
                ? describe(request)
                : peers.send(brokerId, ReplicationApis.REPLICA_LOG, request, TIMEOUT)
                        .thenApply(ReplicaLogResponse.class::cast);
        return response.thenApply(one -> one.log()
                        .map(log -> log.with(one.loss(), one.removedEndLsn()).tolerating(one.toleratedLsn())))
                .exceptionally(failure -> Optional.empty());
    }

    /** Logs the election before submitting it, because a command can be applied although its response is lost. */
    private CompletableFuture<?> elect(ShardImage shard, List<ReplicaLog> logs) {
        LogComparison.Outcome outcome = LogComparison.decide(shard, logs);
        if (!outcome.equals(logged.put(shard.id(), outcome))) {
            if (outcome.election().isPresent()) {
                if (logs.stream()
                        .anyMatch(log ->
                                log.brokerId() == shard.lastKnownLeader() && log.loss() == ReplicaLog.Loss.CERTAIN)) {
                    missingLogElections.increment();
                }
                LOG.warn(
                        "event=recovery_election shard={} last_leader={} logs=\"{}\" reason=\"{}\"",
                        shard.id(),
                        shard.lastKnownLeader(),
                        logs,
                        outcome.reason());
            } else {
                LOG.warn(
                        "event=recovery_waiting shard={} logs=\"{}\" reason=\"{}\"",
                        shard.id(),
                        logs,
                        outcome.reason());
            }
        }
        ClusterImage image = metadata.image();
        if (outcome.transfer().isPresent()
                && shard.replicas().stream().allMatch(id -> ReplicaRepair.repairs(image, id))) {
            LogComparison.Transfer transfer = outcome.transfer().get();
            return query(
                    transfer.receiverId(), new ReplicaLogRequest(image.clusterId(), shard.id(), transfer.donorId()));
        }
        return outcome.election().map(metadata::submit).orElseGet(() -> CompletableFuture.completedFuture(null));
    }
}
