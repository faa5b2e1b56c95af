package io.braid.broker.archive.erasure;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.controller.Command;
import io.braid.controller.ErasureDecisions;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.Restore;
import io.braid.image.RestoreSpec;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Validates, previews and starts the erasure of one request. Blocks, and throws an {@link ApiException}. */
record NewErasure(ErasureNode node, BrokerChecks checks, Authorizer authorizer, Caller caller, EraseRequest request) {
    private static final int MAX_COUNTED_PARTITIONS = 10_000;
    private static final long LEADER_WAIT_MS = 5_000;
    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final long MAX_WITHIN_MS = Duration.ofDays(3650).toMillis();

    static boolean mayErase(Authorizer authorizer, Caller caller, TopicScope scope) {
        return authorizer.quietly().allowsOnCluster(caller, AclOperation.DELETE)
                || (scope.prefixed()
                        ? authorizer.allowsOnPrefix(caller, AclOperation.DELETE, ResourceType.TOPIC, scope.name())
                        : authorizer.allowsOnTopic(caller, AclOperation.DELETE, scope.name()));
    }

    EraseResponse run() {
        authorize();
        validate();
        node.catchUp();
        ClusterImage image = node.image();
        Optional<Erasure> earlier = image.erasures().get(request.id()).filter(this::isRepeated);
        if (earlier.isPresent()) {
            return new EraseResponse(earlier.map(Erasure::receipt), 0, -1, List.of());
        }
        List<TopicImage> topics = image.topicsAfter(request.scope(), "");
        long nowMs = node.nowMs();
        List<ErasureTarget> targets = List.of();
        long records;
        if (request.keys().isEmpty() || topics.isEmpty()) {
            records = request.validateOnly() ? countRecords(topics) : -1;
        } else {
            Map<Partition, Range> ranges = awaitRanges(Boundaries.partitions(topics.get(0), request.keys()));
            targets = List.of(Boundaries.target(ErasureTarget.Kind.KEYS, topics.get(0), ranges));
            records = sum(ranges);
        }
        Erasure erasure = create(image, nowMs, targets);
        ErasureDecisions.checkStart(erasure, image).ifPresent(problem -> {
            throw Errors.POLICY_VIOLATION.exception(problem);
        });
        int count = (int) topics.stream().filter(erasure::covers).count();
        List<String> warnings = warnings(image, count);
        return new EraseResponse(
                Optional.of((request.validateOnly() ? erasure : start(erasure, warnings)).receipt()),
                count,
                records,
                warnings);
    }

    /** Outlasts an election, and the opening of a new topic's shard. */
    private Map<Partition, Range> awaitRanges(List<Partition> partitions) {
        NodeRuntime runtime = node.metadata().runtime();
        long endMs = runtime.monotonicMs() + LEADER_WAIT_MS;
        while (true) {
            try {
                return new Boundaries(node).read(partitions);
            } catch (LeaderNotAvailableException e) {
                if (runtime.monotonicMs() >= endMs) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private boolean isRepeated(Erasure earlier) {
        return earlier.scope().equals(request.scope())
                && (earlier.isFinished()
                        ? earlier.erasesTopics() == request.keys().isEmpty()
                        : earlier.keys().equals(ErasedKeys.of(earlier.keys().salt(), request.keys())));
    }

    private long withinMs() {
        return request.withinMs() == 0 ? node.defaultWithinMs() : request.withinMs();
    }

    private void authorize() {
        if (!mayErase(authorizer, caller, request.scope())) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "erasing requires DELETE on " + request.scope().describe());
        }
        if (withinMs() < node.defaultWithinMs() && !authorizer.allowsOnCluster(caller, AclOperation.ALTER)) {
            throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                    "a deadline below the default of " + node.defaultWithinMs()
                            + " ms requires ALTER on the cluster, because brokers rewrite shared files early");
        }
        Erasures all = node.image().erasures();
        boolean halfFull = all.unfinished() >= ErasureDecisions.MAX_UNFINISHED / 2
                || all.bytes() >= ErasureDecisions.MAX_BYTES / 2;
        if (halfFull && !authorizer.quietly().allowsOnCluster(caller, AclOperation.ALTER)) {
            String user = caller.principal().toString();
            LongSummaryStatistics own = all.active().stream()
                    .filter(erasure -> erasure.request().user().equals(user))
                    .mapToLong(Erasure::bytes)
                    .summaryStatistics();
            if (own.getCount() >= ErasureDecisions.MAX_UNFINISHED / 2
                    || own.getSum() >= ErasureDecisions.MAX_BYTES / 2) {
                throw Errors.POLICY_VIOLATION.exception(
                        "your unfinished erasures use half of the cluster's limit; wait for some to complete");
            }
        }
    }

    private void validate() {
        String name = request.name();
        List<byte[]> keys = request.keys();
        if (node.image().metadataVersion() < MetadataVersion.ERASURES) {
            throw Errors.UNSUPPORTED_VERSION.exception("erasures require metadata.version " + MetadataVersion.ERASURES
                    + "; once every node runs this release, run braid features upgrade");
        }
        require(!name.isEmpty(), "the topic or prefix is empty; name the topics to erase");
        Topic.validate(name);
        require(
                request.withinMs() >= 0 && request.withinMs() <= MAX_WITHIN_MS,
                "the deadline of " + request.withinMs() + " ms is out of range; use at most 10 years");
        require(keys.isEmpty() || !request.prefixed(), "keys belong to one topic; name it instead of a prefix");
        require(
                keys.size() <= ErasureDecisions.MAX_KEYS,
                "the request has " + keys.size() + " keys; send at most " + ErasureDecisions.MAX_KEYS + " at a time");
        require(
                keys.stream().allMatch(key -> key.length <= ErasureDecisions.MAX_KEY_BYTES),
                "a key exceeds " + ErasureDecisions.MAX_KEY_BYTES + " bytes; erase its topic instead");
        node.image().topic(name).filter(topic -> !request.prefixed()).ifPresent(topic -> {
            require(!topic.internal(), "you cannot erase the internal topic " + name);
            require(!topic.isView(), "topic " + name + " is a view, which stores no records; erase its source topics");
        });
        if (keys.isEmpty() && !node.config().topics().deleteEnabled()) {
            throw Errors.TOPIC_DELETION_DISABLED.exception("topics cannot be erased; set delete.topic.enable=true");
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new InvalidRequestException(problem);
        }
    }

    /** Returns -1 for too many or unavailable partitions, which must not prevent the erasure. */
    private long countRecords(List<TopicImage> topics) {
        if (topics.size() > MAX_COUNTED_PARTITIONS
                || topics.stream().mapToLong(TopicImage::partitionCount).sum() > MAX_COUNTED_PARTITIONS) {
            return -1;
        }
        try {
            return sum(new Boundaries(node)
                    .read(topics.stream()
                            .filter(TopicImage::storesUserRecords)
                            .flatMap(topic -> Boundaries.partitions(topic, List.of()).stream())
                            .toList()));
        } catch (ApiException e) {
            return -1;
        }
    }

    private static long sum(Map<Partition, Range> ranges) {
        return ranges.values().stream()
                .mapToLong(range -> range.highWatermark() - range.logStartOffset())
                .sum();
    }

    private Erasure create(ClusterImage image, long nowMs, List<ErasureTarget> targets) {
        Uuid salt = image.erasures().salt().orElseGet(node.metadata().runtime()::randomUuid);
        ErasedKeys keys = request.keys().isEmpty() ? ErasedKeys.NONE : ErasedKeys.of(salt, request.keys());
        return new Erasure(
                new Erasure.Request(
                        request.id(),
                        request.scope(),
                        keys.hashes().size(),
                        caller.principal().toString(),
                        nowMs,
                        nowMs + Math.min(MAX_WITHIN_MS, withinMs())),
                Erasure.Origin.LOCAL,
                ErasureTarget.deadLetterTopics(image).isEmpty() ? Erasure.State.RUNNING : Erasure.State.STARTING,
                0,
                keys,
                targets,
                List.of());
    }

    private List<String> warnings(ClusterImage image, int topics) {
        List<String> warnings = new ArrayList<>();
        if (topics == 0) {
            warnings.add("no topic has the " + (request.prefixed() ? "prefix " : "name ") + request.name()
                    + ", so the erasure covers only deleted topics; check the spelling");
        }
        if (image.schemas().subject(request.name() + "-key").isPresent()
                && request.keys().stream().anyMatch(key -> key.length == 0 || key[0] != 0)) {
            warnings.add(
                    "the topic's keys have a schema, and only identical bytes match; pass the encoded keys in base64, once for each schema id");
        }
        RemoteStorageSettings storage = node.config().remoteStorage();
        long keptMs = (storage.backupIntervalMs() < 0 ? 0 : storage.backupRetentionMs()) + storage.deleteGraceMs();
        if (node.store().isPresent() && withinMs() < keptMs) {
            warnings.add("restore points and replaced objects stay for " + keptMs
                    + " ms, so the erasure may become overdue; choose a later deadline");
        }
        long neededMs = checks.worstCaseMs(request.validateOnly());
        if (neededMs > withinMs() - (node.store().isPresent() && withinMs() > keptMs ? keptMs : 0)) {
            warnings.add(
                    "broker " + node.id()
                            + " may be unable to search and rewrite its logs in time; choose a later deadline, or raise log.rewrite.bytes.per.second");
        }
        for (Restore restore : image.restores().all()) {
            RestoreSpec spec = restore.spec();
            if (spec.renames()
                    && spec.scope().overlaps(request.scope())
                    && !request.scope().contains(spec.targetScope())
                    && !image.topicsAfter(spec.targetScope(), "").isEmpty()) {
                warnings.add("restore " + restore.name() + " has copied records to another name; erase that copy too");
            }
        }
        return warnings;
    }

    private Erasure start(Erasure erasure, List<String> warnings) {
        Erasure started = node.apply(new Command.AlterErasure(erasure, Optional.empty()), command -> node.metadata()
                .submitFor(caller.principal(), command));
        try {
            if (node.ledger().isPresent() && started.isActive()) {
                node.ledger().get().save(started);
            }
        } catch (StoreException e) {
            warnings.add(
                    "until the object store is available, a cluster restore would not repeat this erasure; see braid storage status");
        }
        return started;
    }
}
