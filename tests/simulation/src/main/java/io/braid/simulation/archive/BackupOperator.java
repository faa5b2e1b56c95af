package io.braid.simulation.archive;

import io.braid.broker.archive.point.PointIndex;
import io.braid.broker.operator.BackupRequest;
import io.braid.broker.operator.BackupResponse;
import io.braid.broker.operator.EndRestoreRequest;
import io.braid.broker.operator.OperatorApis;
import io.braid.broker.operator.OperatorResponse;
import io.braid.broker.operator.RestoresResponse;
import io.braid.broker.operator.StartRestoreRequest;
import io.braid.image.Restore;
import io.braid.image.TopicImage;
import io.braid.image.config.RestoreSpec;
import io.braid.image.config.TopicScope;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.archive.PointOracle.Point;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.TopicClient;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.TopicHistory;
import io.braid.simulation.ledger.Write;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** Creates, holds and verifies restore points, and restores topics from them into the running cluster. */
final class BackupOperator extends Actor {
    /** The prefix of the topics that {@link RewoundTopic} restores and checks. */
    static final String IN_PLACE = "archive.rewound-";

    private final Bucket bucket;
    private final PointOracle points;
    private final Supplier<List<TopicHistory>> topics;
    private final Set<String> canceled = new HashSet<>();
    /** The ids of the topics that restores were asked to replace, by name. */
    private final Map<String, Uuid> occupants = new HashMap<>();

    private int names;

    BackupOperator(Cluster cluster, Bucket bucket, PointOracle points, Supplier<List<TopicHistory>> topics) {
        super(cluster);
        this.bucket = bucket;
        this.points = points;
        this.topics = topics;
    }

    /** Sends a request to a random broker, and returns the response if it succeeded. */
    <T extends OperatorResponse> Optional<T> send(ApiMessage request, Class<T> type, SeededRandom random)
            throws InterruptedException {
        String name = OperatorApis.CATALOG.api(request.apiKey()).orElseThrow().name();
        try {
            T response = type.cast(TopicClient.sender(random.pick(cluster.machines))
                    .exchange(request, 0)
                    .get());
            world.log(name + ": " + response.error() + " " + response.message());
            return response.error() == Errors.NONE ? Optional.of(response) : Optional.empty();
        } catch (ExecutionException e) {
            world.log(name + ": " + e.getCause());
            return Optional.empty();
        }
    }

    Optional<Point> create(SeededRandom random) throws InterruptedException {
        return request(new BackupRequest(OperatorApis.CREATE_BACKUP, ""), random);
    }

    private Optional<Point> request(BackupRequest request, SeededRandom random) throws InterruptedException {
        return send(request, BackupResponse.class, random)
                .map(BackupResponse::points)
                .filter(found -> !found.isEmpty())
                .map(found -> points.named(random.pick(found).id()));
    }

    /** Returns the name of a listed point, or "" for the newest. */
    private String choose(SeededRandom random) throws InterruptedException {
        Optional<Point> listed = request(new BackupRequest(OperatorApis.LIST_BACKUPS, ""), random);
        return (listed.isPresent() ? listed : create(random))
                .filter(point -> !random.oneIn(3))
                .map(point -> point.id.name())
                .orElse("");
    }

    void verify(SeededRandom random) throws InterruptedException {
        Map<String, byte[]> damaged = Map.copyOf(bucket.damaged);
        request(new BackupRequest(OperatorApis.VERIFY_BACKUP, choose(random)), random)
                .ifPresent(point -> points.onReportedIntact(point, damaged));
    }

    void hold(SeededRandom random) throws InterruptedException {
        String hold = "hold-" + names++;
        long untilMs =
                SimProcess.current().clock().wallMs() + Duration.ofDays(365).toMillis();
        Optional<Point> point = request(new BackupRequest(choose(random), hold, untilMs), random);
        if (point.isPresent()) {
            world.tally.count("restore points held");
            points.held.add(point.get().id.name());
            if (random.oneIn(2)) {
                Thread.sleep(random.between(1, 5_000));
                points.held.remove(point.get().id.name());
                request(new BackupRequest("", hold, BackupRequest.RELEASE), random);
            }
        }
    }

    /** Releases all holds, including those whose requests seemed to fail. */
    void releaseHolds(SeededRandom random) throws Exception {
        points.held.clear();
        world.awaitNone(() -> {
            List<String> holds = PointIndex.list(bucket.store, cluster.image().clusterId()).holds().stream()
                    .map(hold -> hold.name())
                    .filter(name -> name.startsWith("hold-"))
                    .toList();
            for (String hold : holds) {
                request(new BackupRequest("", hold, BackupRequest.RELEASE), random);
            }
            return holds;
        });
    }

    void restore(SeededRandom random) throws Exception {
        TopicScope scope =
                random.oneIn(4) ? TopicScope.prefix("app.") : TopicScope.topic(random.pick(topics.get()).name);
        String target = "restored-" + names++ + "." + scope.name();
        boolean replaces = !scope.prefixed() && random.oneIn(2);
        if (replaces) {
            occupants.put(target, cluster.topics.create(target, 1).id());
        }
        RestoreSpec spec = new RestoreSpec(
                scope,
                target,
                List.of(),
                random.oneIn(2),
                replaces ? RestoreSpec.OnConflict.REPLACE : RestoreSpec.OnConflict.FAIL);
        Optional<RestoresResponse> started =
                send(new StartRestoreRequest(spec, choose(random), false), RestoresResponse.class, random);
        if (started.isPresent() && random.oneIn(5)) {
            Thread.sleep(random.between(0, 500));
            String name = started.get().restores().get(0).name();
            canceled.add(name);
            send(new EndRestoreRequest(name, true), RestoresResponse.class, random);
        }
    }

    /** Checks all restores, including those whose requests seemed to fail. */
    void verifyRestores(SeededRandom random) throws Exception {
        world.awaitNone(() -> {
            for (Restore restore : cluster.image().restores().running()) {
                if (!restore.error().isEmpty() && (restore.isReplacing() || !canceled.contains(restore.name()))) {
                    // Repeating the request ends the backoff.
                    send(
                            new StartRestoreRequest(restore.spec(), restore.point(), false),
                            RestoresResponse.class,
                            random);
                    Thread.sleep(1_000);
                }
            }
            return cluster.image().restores().running().stream()
                    .map(Restore::toString)
                    .toList();
        });
        for (Restore restore : cluster.image().restores().all()) {
            if (restore.spec().target().startsWith(IN_PLACE)) {
                continue;
            }
            String prefix =
                    restore.spec().target().substring(0, restore.spec().target().indexOf('.') + 1);
            Uuid occupant = occupants.get(restore.spec().target());
            boolean kept = occupant != null && cluster.image().hasTopic(occupant);
            world.check(
                    cluster.image().topicNames(restore.stagedPrefix(), "").isEmpty(),
                    "a finished restore leaves no staged topic",
                    restore::toString);
            if (restore.phase() == Restore.Phase.DONE && !kept) {
                world.tally.count(occupant == null ? "online restores" : "topics replaced by restores");
                new CopyReader(cluster, cluster.ledger, prefix)
                        .require(owed(points.named(restore.point())).stream()
                                .filter(write -> restore.spec().scope().contains(write.topic.name))
                                .toList());
            } else {
                world.check(
                        canceled.contains(restore.name())
                                && cluster.image().topicsWithPrefix(prefix).stream()
                                        .map(TopicImage::id)
                                        .toList()
                                        .equals(Stream.ofNullable(occupant).toList()),
                        "a canceled restore leaves the topics unchanged",
                        restore::toString);
            }
        }
    }

    /** Returns a point's records in the topics that are never deleted. */
    List<Write> owed(Point point) {
        List<TopicHistory> permanent = topics.get();
        return point.owed.stream()
                .filter(write -> permanent.contains(write.topic))
                .toList();
    }
}
