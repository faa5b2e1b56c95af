package io.braid.broker.archive.erasure;

import io.braid.broker.archive.point.CopyReports;
import io.braid.broker.archive.point.ErasureLedger;
import io.braid.broker.archive.point.ObjectCopy;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.operator.Receipts;
import io.braid.broker.peer.CheckErasuresResponse.Finding;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.MetadataRecord.ErasureProgressed;
import io.braid.image.placement.ShardImage;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.log.remote.ShardKeys;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts waiting erasures, and updates the receipts, on the running broker with the lowest id. All its decisions are in the
 * metadata, so another broker can continue at any time. Owned by the driver's thread, except for {@link #isDue} and
 * {@link #tooSlow}; blocks.
 */
final class ErasureDriver {
    private static final Logger LOG = LoggerFactory.getLogger(ErasureDriver.class);

    private static final long MAX_PAUSE_MS = 30_000;

    /** The pause is the time since the last change, divided by this. */
    private static final int BACKOFF_DIVISOR = 10;

    private final ErasureNode node;
    private final BrokerChecks brokers;
    private final BitSet emptyPools = new BitSet();

    /** The versions in the ledger, or null until it has been listed. */
    private Set<Long> saved;

    private long changedMs;

    private volatile Erasures checked = Erasures.NONE;
    private volatile long earliestMs = Long.MIN_VALUE;
    private volatile long dueMs = Long.MAX_VALUE;
    private volatile long tooSlow;

    ErasureDriver(ErasureNode node, BrokerChecks brokers) {
        this.node = node;
        this.brokers = brokers;
    }

    boolean isChosen() {
        return node.image().runningBrokerIds().indexOf(node.id()) == 0;
    }

    boolean isDue() {
        return (node.image().erasures() != checked || clockMs() >= dueMs) && clockMs() >= earliestMs && isChosen();
    }

    /** Returns the number of erasures whose deadline a broker's rate limit would miss. */
    long tooSlow() {
        return isChosen() ? tooSlow : 0;
    }

    private long clockMs() {
        return node.metadata().runtime().monotonicMs();
    }

    void run() {
        long startMs = clockMs();
        Erasures erasures = node.image().erasures();
        changedMs = erasures == checked ? changedMs : startMs;
        checked = erasures;
        if (erasures.all().stream().allMatch(Erasure::isFinished)) {
            dueMs = Long.MAX_VALUE;
            tooSlow = 0;
            return;
        }
        try {
            startWaiting();
            check(node.image());
        } catch (RuntimeException e) {
            LOG.warn("event=erasure_check_failed reason=\"{}\"", e.toString());
        }
        long nowMs = clockMs();
        earliestMs = nowMs + Math.min(MAX_PAUSE_MS, 2 * (nowMs - startMs));
        dueMs = nowMs + Math.min(MAX_PAUSE_MS, (nowMs - changedMs) / BACKOFF_DIVISOR);
    }

    private void startWaiting() {
        for (Erasure erasure : node.image().erasures().all()) {
            Erasure.Origin origin = erasure.origin();
            if (erasure.state() == Erasure.State.WAITING && (origin.restored() || origin.startMs() <= node.nowMs())) {
                try {
                    node.replace(
                            erasure,
                            erasure.with(Erasure.State.STARTING, new Boundaries(node).clamp(erasure))
                                    .from(origin.restored() ? origin : origin.startingAt(node.nowMs())));
                    LOG.info(
                            "event=erasure_started erasure={}",
                            erasure.request().name());
                } catch (ApiException e) {
                    reportObstacle(List.of(erasure), ErasureLocation.REPLICAS, e.getMessage());
                }
            }
        }
    }

    /** The erasures must have the same state. */
    private void reportObstacle(List<Erasure> erasures, ErasureLocation location, String obstacle) {
        List<ErasureStep> steps = List.of(ErasureStep.pending(location, obstacle));
        node.report(
                erasures.get(0).state(),
                erasures.stream()
                        .filter(erasure -> !erasure.steps().containsAll(steps))
                        .map(erasure -> new ErasureProgressed(erasure.id(), steps, false))
                        .toList());
    }

    private void check(ClusterImage image) {
        if (image.erasures().active().isEmpty()) {
            tooSlow = 0;
            return;
        }
        Map<Integer, Map<Long, Finding>> findings = brokers.queryAll(image);
        boolean settled = image.shards().equals(node.image().shards())
                && image.shards().stream().allMatch(shard -> shard.leader() != ShardImage.NO_LEADER);
        tooSlow = findings.values().stream()
                .flatMap(some -> some.values().stream())
                .filter(Finding::tooSlow)
                .map(Finding::id)
                .distinct()
                .count();
        if (findings.keySet().containsAll(image.runningBrokerIds())) {
            addDeadLetters(image);
        }
        ReceiptRules rules = new ReceiptRules(
                image, findings, settled, node.store().map(store -> readStore(store, image)), node.nowMs());
        node.report(
                Erasure.State.RUNNING,
                image.erasures().pending().stream()
                        .flatMap(erasure -> rules.update(erasure).stream())
                        .toList());
        image.erasures().pending().stream()
                .flatMap(erasure -> node.image().erasures().get(erasure.id()).stream())
                .filter(Erasure::isFinished)
                .forEach(erasure -> LOG.info(
                        "event=erasure_ended erasure={} state={}",
                        erasure.request().name(),
                        Receipts.state(erasure, node.nowMs())));
    }

    /** Completes the targets of the starting erasures. All running brokers must have the image. */
    private void addDeadLetters(ClusterImage image) {
        List<Erasure> ready = image.erasures().active().stream()
                .filter(erasure -> erasure.state() == Erasure.State.STARTING)
                .toList();
        if (ready.isEmpty()) {
            return;
        }
        try {
            List<ErasureTarget> letters = new Boundaries(node).deadLetters();
            ready.forEach(erasure -> node.run(erasure, letters));
        } catch (ApiException e) {
            reportObstacle(ready, ErasureLocation.DEAD_LETTERS, e.getMessage());
        }
    }

    /** No leader reports for the archive of a removed shard. */
    private List<Integer> removedShards(ObjectStore store, ClusterImage image) throws StoreException {
        List<Integer> shards = new ArrayList<>();
        for (int pool = 0; pool < image.nextPoolId(); pool++) {
            int shard = ShardImage.id(pool, 0);
            if (image.wasRemoved(shard) && !emptyPools.get(pool)) {
                if (ObjectCopy.sizes(store, new ShardKeys(image.clusterId(), shard).prefix())
                        .isEmpty()) {
                    emptyPools.set(pool);
                } else {
                    shards.add(shard);
                }
            }
        }
        return shards;
    }

    /** Lists the second stores last, because a copy reports itself before it reads a point. */
    private ReceiptRules.Store readStore(ObjectStore store, ClusterImage image) {
        try {
            ErasureLedger ledger = node.ledger().orElseThrow();
            saved = saved == null ? ledger.versions() : saved;
            saved.retainAll(
                    image.erasures().active().stream().map(Erasure::version).collect(Collectors.toSet()));
            for (Erasure erasure : image.erasures().active()) {
                if (!saved.contains(erasure.version())) {
                    ledger.save(erasure);
                    saved.add(erasure.version());
                }
            }
            store.requireOwnership();
            return new ReceiptRules.Store(
                    PointIndex.list(store, image.clusterId()),
                    new CopyReports(store, image.clusterId()).list(),
                    removedShards(store, image),
                    Optional.empty());
        } catch (StoreException e) {
            // Other messages have request ids, so each round would change every receipt.
            return new ReceiptRules.Store(
                    PointIndex.EMPTY,
                    Map.of(),
                    List.of(),
                    Optional.of(
                            e.concernsOneObject()
                                    ? e.getMessage()
                                    : "the object store is unavailable; see braid storage status"));
        }
    }
}
