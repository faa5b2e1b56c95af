package io.braid.broker.archive.erasure;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.archive.point.PointId;
import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.operator.Receipts;
import io.braid.broker.peer.CheckErasuresResponse.Finding;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.Erasure;
import io.braid.image.ErasureStep;
import io.braid.image.ErasureTarget;
import io.braid.image.MetadataRecord.ErasureProgressed;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Derives receipts from one round of observations. Pure.
 *
 * <p>Records flow from replicas to the archive and to restore points, and from there to second stores. A location is
 * therefore complete only if it was observed after its sources were complete. Replicas also copy from each other, so
 * all brokers must be clean in two consecutive rounds.
 *
 * @param image the metadata before the observations
 * @param findings by broker and erasure id; lacks the brokers that did not respond
 * @param settled whether every shard had a leader, and no replica or leader changed during the round
 * @param store empty if the cluster has no object store
 */
record ReceiptRules(
        ClusterImage image,
        Map<Integer, Map<Long, Finding>> findings,
        boolean settled,
        Optional<Store> store,
        long nowMs) {
    static final String BROKER = "broker ";
    static final String DEAD_LETTERS = "dead letters";
    static final String ARCHIVE = "archive";
    static final String REMOVED_SHARD = "removed shard ";
    static final String RESTORED_COPY = "restored copy ";
    static final String RESTORE_POINTS = "restore points";
    static final String SECOND_STORE = "second store ";

    private static final String UNSETTLED = "a shard is offline or changing";
    private static final String AFTER_REPLICAS = "waits for the replicas";

    /**
     * The state of the object store, which was read after the brokers had responded.
     *
     * @param copies the time of each second store's oldest point, by URL
     * @param removedShards the removed shards that still have objects
     * @param failure the reason why the store could not be read, or ""
     */
    record Store(PointIndex index, Map<String, Long> copies, List<Integer> removedShards, String failure) {}

    /** Returns the lines that have changed, if any. */
    Optional<ErasureProgressed> update(Erasure erasure) {
        Map<String, String> obstacles = new LinkedHashMap<>();
        if (!erasure.hasEnded(Erasure.REPLICAS)) {
            addReplicas(erasure, obstacles);
        }
        store.ifPresent(state -> addStores(erasure, state, obstacles));
        image.erasures().standbys().stream()
                .filter(standby -> standby.copies(erasure)
                        && erasure.step(standby.location()).isEmpty())
                .forEach(
                        standby -> obstacles.put(
                                standby.location(),
                                "the link has not fetched the erasure; it may be paused, disconnected, promoted or deleted, or lack READ on its entire prefixes"));
        List<ErasureStep> changed = new ArrayList<>();
        image.erasures().extent(erasure.id()).stream()
                .flatMap(extent -> extent.copies().stream())
                .map(this::stepOfCopy)
                .filter(step ->
                        !erasure.hasEnded(step.location()) && !erasure.steps().contains(step))
                .forEach(changed::add);
        obstacles.forEach((location, obstacle) -> {
            ErasureStep step = obstacle.isEmpty()
                    ? ErasureStep.complete(location, completionMs(location))
                    : ErasureStep.pending(location, obstacle);
            if (erasure.step(location)
                    .filter(old -> old.isAbandoned() || old.obstacle().equals(step.obstacle()))
                    .isEmpty()) {
                changed.add(step);
            }
        });
        erasure.steps().stream()
                .filter(step -> step.isPending()
                        && step.location().startsWith(BROKER)
                        && !obstacles.containsKey(step.location()))
                .forEach(step -> changed.add(
                        new ErasureStep(step.location(), nowMs, "the broker was removed first; destroy its disks")));
        boolean complete = erasure.withSteps(changed, false).steps().stream().noneMatch(ErasureStep::isPending);
        return Optional.of(new ErasureProgressed(erasure.id(), changed, complete))
                .filter(report -> complete || !changed.isEmpty());
    }

    /** The cluster discards only the receipts of finished erasures. */
    private ErasureStep stepOfCopy(long id) {
        String location = RESTORED_COPY + HexFormat.of().toHexDigits(id);
        Optional<Erasure> copy = image.erasures().get(id);
        if (copy.isPresent() && !copy.get().isFinished()) {
            return ErasureStep.pending(
                    location, "waits for the erasure in " + copy.get().scope().describe());
        }
        return copy.stream().flatMap(one -> one.steps().stream()).anyMatch(ErasureStep::isAbandoned)
                ? new ErasureStep(location, nowMs, "its erasure is incomplete; see that receipt")
                : ErasureStep.complete(location, nowMs);
    }

    /** The replicas' time must not precede any existing point, which may be from a broker with a fast clock. */
    private long completionMs(String location) {
        return store.filter(state -> location.equals(Erasure.REPLICAS)).stream()
                .flatMap(state -> state.index().all().stream())
                .mapToLong(PointId::timeMs)
                .reduce(nowMs, Math::max);
    }

    private void addReplicas(Erasure erasure, Map<String, String> obstacles) {
        boolean confirmed = true;
        for (BrokerImage broker : image.brokers()) {
            String obstacle = obstacle(broker, erasure, Finding::replicaObstacle);
            obstacles.put(BROKER + broker.id(), obstacle);
            confirmed &= obstacle.isEmpty() && erasure.hasEnded(BROKER + broker.id());
        }
        String obstacle = !confirmed
                ? "waits until all brokers are clean at the same time"
                : !settled ? UNSETTLED : store.map(Store::failure).orElse("");
        obstacles.put(Erasure.REPLICAS, obstacle);
        if (erasure.targets().stream().anyMatch(target -> target.kind() == ErasureTarget.Kind.DEAD_LETTERS)) {
            obstacles.put(DEAD_LETTERS, obstacle.isEmpty() ? "" : AFTER_REPLICAS);
        }
    }

    private String obstacle(BrokerImage broker, Erasure erasure, Function<Finding, String> part) {
        if (broker.fenced()) {
            return "broker " + broker.id() + " is offline; start it, or remove it and destroy its disks";
        }
        Finding finding = findings.getOrDefault(broker.id(), Map.of()).get(erasure.id());
        return finding == null ? "broker " + broker.id() + " has not responded" : part.apply(finding);
    }

    private void addStores(Erasure erasure, Store state, Map<String, String> obstacles) {
        long cleanMs = erasure.step(Erasure.REPLICAS).map(ErasureStep::endedMs).orElse(-1L);
        if (!erasure.hasEnded(ARCHIVE)) {
            obstacles.put(ARCHIVE, cleanMs < 0 ? AFTER_REPLICAS : archiveObstacle(erasure, state));
        }
        if (state.failure().isEmpty()) {
            addRemovedShards(erasure, state, obstacles);
        }
        String points = state.failure().isEmpty() ? pointObstacle(state.index(), cleanMs) : state.failure();
        obstacles.put(RESTORE_POINTS, points);
        state.copies()
                .forEach((url, oldestMs) -> obstacles.put(
                        SECOND_STORE + url,
                        cleanMs < 0
                                ? AFTER_REPLICAS
                                : oldestMs <= cleanMs
                                        ? "it has restore points from before " + Receipts.time(cleanMs + 999)
                                                + "; release their holds there, and run braid backup copy --expire"
                                        : points.isEmpty() ? "" : "waits for the restore points"));
    }

    /** Lists the removed shards in the round that completes the archive. A shard that is removed later was already clean. */
    private static void addRemovedShards(Erasure erasure, Store state, Map<String, String> obstacles) {
        erasure.steps().stream()
                .filter(step -> step.location().startsWith(REMOVED_SHARD))
                .forEach(step -> obstacles.put(step.location(), ""));
        boolean archiveCompletes = "".equals(obstacles.get(ARCHIVE));
        for (int shard : state.removedShards()) {
            if (archiveCompletes || obstacles.containsKey(REMOVED_SHARD + shard)) {
                obstacles.put(
                        REMOVED_SHARD + shard,
                        "its objects stay for an hour, and until its restore points have expired");
            }
        }
    }

    private String archiveObstacle(Erasure erasure, Store state) {
        return image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(broker -> obstacle(broker, erasure, Finding::archiveObstacle))
                .filter(obstacle -> !obstacle.isEmpty())
                .findFirst()
                .orElse(settled ? state.failure() : UNSETTLED);
    }

    private String pointObstacle(PointIndex index, long cleanMs) {
        for (Hold hold : index.holds()) {
            if ((cleanMs < 0 || hold.point().timeMs() <= cleanMs) && hold.untilMs() > nowMs) {
                return "the hold " + hold.name() + " keeps restore point "
                        + hold.point().name() + "; run braid backup release " + hold.name();
            }
        }
        return cleanMs < 0
                ? AFTER_REPLICAS
                : index.all().stream()
                        .filter(point -> point.timeMs() <= cleanMs)
                        .reduce((older, newer) -> newer)
                        .map(point -> index.has(point.pointKey())
                                ? "the restore points up to " + point.name() + " have not expired yet"
                                : "the unfinished restore point " + point.name() + " stays for up to an hour")
                        .orElse("");
    }
}
