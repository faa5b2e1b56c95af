package io.braid.broker.archive.erasure;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.config.RemoteStorageSettings;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.operator.EraseRequest;
import io.braid.broker.operator.EraseResponse;
import io.braid.broker.peer.MatchKeysResponse;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.broker.schema.registry.ParsedSchemas;
import io.braid.controller.Command;
import io.braid.controller.ErasureDecisions;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureExtent;
import io.braid.image.ErasureTarget;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.log.store.StoreException;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidUpdateVersionException;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;

/** Validates, previews and starts the erasure of one request. Blocks, and throws an {@link ApiException}. */
record NewErasure(
        ErasureNode node,
        BrokerChecks checks,
        KeySearches searches,
        ParsedSchemas schemas,
        Tombstones.Writer writer,
        Authorizer authorizer,
        Caller caller,
        EraseRequest request) {
    private static final int MAX_COUNTED_PARTITIONS = 10_000;
    private static final long LEADER_WAIT_MS = 5_000;
    /** Limits the search for the keys, which delays the erasure and all later requests. */
    private static final long SEARCH_MS = 5_000;

    private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
    private static final long MAX_WITHIN_MS = Duration.ofDays(3650).toMillis();

    /**
     * The erasure of the request's scope, of one of its restored copies, or of their retained MQTT messages.
     *
     * @param records the number of offsets in the affected partitions, or -1
     */
    private record Plan(
            Erasure erasure, int topics, long records, MatchKeysResponse matches, Optional<Tombstones> tombstones) {}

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
        KeyForms keys = KeyForms.of(request.keys(), request.name(), image, schemas);
        Optional<Erasure> earlier = image.erasures().get(request.id()).filter(known -> isRepeated(known, keys));
        if (earlier.isPresent()) {
            Optional<ErasureExtent> extent = image.erasures().extent(request.id());
            if (!request.validateOnly()) {
                awaitHidden(extent.map(ErasureExtent::copies).orElse(List.of()));
            }
            return new EraseResponse(earlier.map(Erasure::receipt), 0, -1, List.of(), extent, List.of(), List.of());
        }

        Uuid salt = image.erasures().salt().orElseGet(node.metadata().runtime()::randomUuid);
        ErasedKeys hashes = request.keys().isEmpty() ? ErasedKeys.NONE : ErasedKeys.of(salt, keys.all());
        long searchEndMs = node.metadata().runtime().monotonicMs() + SEARCH_MS;
        Plan own = plan(request.scope(), keys, hashes, searchEndMs);
        List<Plan> copies = new ArrayList<>();
        for (TopicScope copy : RestoredCopies.of(request.scope(), image)) {
            requireErasable(copy, image);
            copies.add(plan(copy, keys, hashes, searchEndMs));
        }
        for (Plan source : Stream.concat(Stream.of(own), copies.stream()).toList()) {
            TopicScope scope = source.erasure().scope();
            TopicScope retained = new TopicScope(MqttTopicNames.retained(scope.name()), scope.prefixed());
            if (!scope.contains(retained) && !image.topicsAfter(retained, "").isEmpty()) {
                copies.add(plan(retained, keys, hashes, searchEndMs));
            }
        }

        List<Long> copyIds = copies.stream().map(copy -> copy.erasure().id()).toList();
        ErasureExtent extent = extent(own, keys, copyIds);
        List<String> warnings = warnings(own.topics(), extent);
        if (!request.validateOnly()) {
            List<Plan> unstarted = copies.stream()
                    .filter(copy -> image.erasures().get(copy.erasure().id()).isEmpty())
                    .toList();
            List<Erasure> ofCopies =
                    unstarted.stream().map(this::writeTombstones).toList();
            Erasure erasure = writeTombstones(own);
            for (int i = 0; i < unstarted.size(); i++) {
                start(ofCopies.get(i), extent(unstarted.get(i), keys, List.of()), warnings);
            }
            start(erasure, extent, warnings);
            awaitHidden(copyIds);
        }
        return new EraseResponse(
                Optional.of(node.image()
                        .erasures()
                        .get(request.id())
                        .filter(any -> !request.validateOnly())
                        .orElse(own.erasure())
                        .receipt()),
                own.topics(),
                own.records(),
                warnings.stream().distinct().toList(),
                Optional.of(extent),
                keys.unmatched(own.matches().matched()),
                copies.stream()
                        .map(copy -> copy.erasure().scope())
                        .map(scope -> scope.name() + (scope.prefixed() ? "*" : ""))
                        .toList());
    }

    private Plan plan(TopicScope scope, KeyForms keys, ErasedKeys hashes, long searchEndMs) {
        ClusterImage image = node.image();
        List<TopicImage> topics = image.topicsAfter(scope, "");
        long nowMs = node.nowMs();
        List<ErasureTarget> targets = List.of();
        long records;
        if (request.keys().isEmpty() || topics.isEmpty()) {
            records = countRecords(topics);
        } else {
            Map<Partition, Range> ranges = awaitRanges(Boundaries.partitions(topics.get(0), keys.all()));
            targets = List.of(Boundaries.target(ErasureTarget.Kind.KEYS, topics.get(0), ranges));
            records = sum(ranges);
        }

        // A repeated request must give a copy the same id.
        long id = scope.equals(request.scope())
                ? request.id()
                : ErasedKeys.hash(new Uuid(0, request.id()), StandardCharsets.UTF_8.encode(scope.describe()))
                        .getMostSignificantBits();
        Erasure erasure = new Erasure(
                new Erasure.Request(
                        id,
                        scope,
                        keys.distinct().size(),
                        caller.principal().toString(),
                        nowMs,
                        nowMs + Math.min(MAX_WITHIN_MS, withinMs())),
                Erasure.Origin.LOCAL,
                ErasureTarget.deadLetterTopics(image).isEmpty() ? Erasure.State.RUNNING : Erasure.State.STARTING,
                0,
                hashes,
                targets,
                List.of());
        ErasureDecisions.checkStart(erasure, image).ifPresent(problem -> {
            throw Errors.POLICY_VIOLATION.exception(problem);
        });

        MatchKeysResponse matches = targets.isEmpty()
                ? new MatchKeysResponse(records >= 0, Math.max(0, records), List.of())
                : searches.count(
                        topics.get(0),
                        targets.get(0),
                        keys.all(),
                        searchEndMs - node.metadata().runtime().monotonicMs());
        Optional<Tombstones> tombstones = topics.stream()
                .filter(topic -> request.tombstones()
                        && (scope.equals(request.scope()) || !MqttTopicNames.isState(topic.name())))
                .findFirst()
                .map(topic ->
                        new Tombstones(requireWritable(topic), keys.likelyStored(matches.matched(), matches.exact())));
        return new Plan(erasure, (int) topics.stream().filter(erasure::covers).count(), records, matches, tombstones);
    }

    /** Returns the erasure to start. */
    private Erasure writeTombstones(Plan plan) {
        Erasure erasure = plan.erasure();
        return plan.tombstones()
                .map(tombstones -> tombstones.write(erasure.targets().get(0), writer, caller, node.nowMs()))
                .map(target -> erasure.with(erasure.state(), List.of(target)))
                .orElse(erasure);
    }

    private TopicImage requireWritable(TopicImage topic) {
        if (!authorizer.allowsOnTopic(caller, AclOperation.WRITE, topic.name())) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception("tombstones require WRITE on topic " + topic.name());
        }
        return topic;
    }

    private static ErasureExtent extent(Plan plan, KeyForms keys, List<Long> copies) {
        MatchKeysResponse matches = plan.matches();
        return new ErasureExtent(
                plan.erasure().id(),
                matches.records(),
                matches.exact(),
                keys.unmatched(matches.matched()).size(),
                copies,
                plan.tombstones().map(tombstones -> tombstones.keys().size()).orElse(0));
    }

    /** An application may have switched to a copy, so only a request that names it deletes records that no restore wrote. */
    private void requireErasable(TopicScope copy, ClusterImage image) {
        String reason = "a restore has copied " + request.scope().describe() + " to " + copy.describe();
        if (!mayErase(authorizer, caller, copy)) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(reason + ", so erasing also requires DELETE there");
        }
        if (request.keys().isEmpty()) {
            for (TopicImage topic : image.topicsAfter(copy, "")) {
                if (!RestoredCopies.isRestored(topic, image) || hasOwnRecords(topic)) {
                    throw Errors.POLICY_VIOLATION.exception(reason + ", but " + topic.name()
                            + " also has other records; erase the copy first, or only delete the original");
                }
            }
        }
    }

    private boolean hasOwnRecords(TopicImage copy) {
        return copy.storesUserRecords()
                && awaitRanges(Boundaries.partitions(copy, List.of())).values().stream()
                        .anyMatch(range -> range.highWatermark() > Math.max(range.copiedEnd(), range.logStartOffset()));
    }

    /** Returns once no broker serves the records of this erasure and its copies, or their dead letters. */
    private void awaitHidden(List<Long> copies) {
        try {
            Supplier<List<Erasure>> starting = () -> Stream.concat(copies.stream(), Stream.of(request.id()))
                    .flatMap(id -> node.image().erasures().get(id).stream())
                    .filter(erasure -> erasure.state() == Erasure.State.STARTING)
                    .toList();
            boolean hasLetters = !starting.get().isEmpty();
            if (searches.awaitBrokers() && hasLetters) {
                List<ErasureTarget> letters = new Boundaries(node).deadLetters();
                for (Erasure erasure : starting.get()) {
                    try {
                        node.run(erasure, letters);
                    } catch (InvalidUpdateVersionException e) {
                        node.catchUp(); // The driver was faster.
                    }
                }
                var unused = searches.awaitBrokers();
            }
        } catch (ApiException e) {
            throw new BrokerNotAvailableException("erasure " + HexFormat.of().toHexDigits(request.id())
                    + " has started and continues, but readers may still receive its records, because " + e.getMessage()
                    + "; repeat the request to confirm that they no longer do");
        }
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

    private boolean isRepeated(Erasure earlier, KeyForms keys) {
        return earlier.scope().equals(request.scope())
                && (earlier.isFinished()
                        ? earlier.erasesTopics() == request.keys().isEmpty()
                        : earlier.keys().equals(ErasedKeys.of(earlier.keys().salt(), keys.all())));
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
        require(!name.isEmpty(), "the topic or prefix is empty; name the topics to erase");
        Topic.validate(name);
        require(
                request.withinMs() >= 0 && request.withinMs() <= MAX_WITHIN_MS,
                "the deadline of " + request.withinMs() + " ms is out of range; use at most 10 years");
        require(!keys.isEmpty() || !request.tombstones(), "a tombstone needs a key; name the keys to erase");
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

    private List<String> warnings(int topics, ErasureExtent extent) {
        List<String> warnings = new ArrayList<>();
        if (topics == 0) {
            warnings.add("no topic has the " + (request.prefixed() ? "prefix " : "name ") + request.name()
                    + ", so the erasure covers only deleted topics; check the spelling");
        }
        if (topics > 0 && extent.unmatchedKeys() > 0) {
            warnings.add("keys without a record" + (extent.exact() ? ": " : " in the searched part of the topic: ")
                    + extent.unmatchedKeys()
                    + "; keys match byte for byte, so compare those that a dry run names with the stored ones");
        }

        if (extent.tombstones() > 0) {
            warnings.add(
                    "the tombstones keep the keys readable; once all consumers have passed them, erase the keys again without tombstones");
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
        return warnings;
    }

    private void start(Erasure erasure, ErasureExtent extent, List<String> warnings) {
        Optional<ErasureExtent> stored =
                Optional.of(extent).filter(any -> node.image().metadataVersion() >= MetadataVersion.ERASURE_EXTENTS);
        Erasure started = node.apply(
                new Command.AlterErasure(erasure, Optional.empty(), stored),
                command -> node.metadata().submitFor(caller.principal(), command));
        try {
            if (node.ledger().isPresent() && started.isActive()) {
                node.ledger().get().save(started);
            }
        } catch (StoreException e) {
            warnings.add(
                    "until the object store is available, a cluster restore would not repeat this erasure; see braid storage status");
        }
    }
}
