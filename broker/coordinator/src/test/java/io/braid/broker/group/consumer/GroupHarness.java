package io.braid.broker.group.consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorDecision;
import io.braid.broker.coordinator.DeferredResponse;
import io.braid.broker.coordinator.Reply;
import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.GroupConfig;
import io.braid.broker.group.GroupProtocols;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.TestGroups;
import io.braid.broker.group.TopicAccess;
import io.braid.broker.group.decision.GroupCore;
import io.braid.broker.group.record.ConsumerGroupRecord;
import io.braid.broker.group.record.GroupRecord;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.MetadataRecord.AclsChanged;
import io.braid.image.MetadataRecord.PartitionsAdded;
import io.braid.image.MetadataRecord.TopicCreated;
import io.braid.image.MetadataRecord.TopicDeleted;
import io.braid.image.TopicImage;
import io.braid.image.acl.AclGrant;
import io.braid.image.acl.ResourceName;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Drives a core with consumer groups, using an in-memory log, clock and metadata. */
public final class GroupHarness {
    public static final String GROUP = "g";
    private static final Placement PLACEMENT = new Placement(0, 0, 0, 1, 1);

    public final ServerAssignedProtocol protocol;
    private final GroupProtocols protocols;
    public final List<GroupRecord> log = new ArrayList<>();
    public final ArrayDeque<Computation<GroupRequest>> computations = new ArrayDeque<>();
    public ClusterImage image = ClusterImage.EMPTY;
    public long nowMs = 1_000_000;
    /** Whether computations wait until a test runs them. */
    public boolean defer;

    public final GroupConfig config =
            new GroupConfig(1, 1_800_000, 0, Integer.MAX_VALUE, 7L * 24 * 60 * 60_000, 600_000, 4096);
    private GroupCore core;
    private long ids;
    private int compactedFrom = -1;

    /** Creates a harness with the default settings but no assignment interval. */
    public static GroupHarness withoutAssignmentInterval() {
        ConsumerGroupConfig usual = ConsumerGroupConfig.DEFAULT;
        return new GroupHarness(new ConsumerGroupConfig(
                usual.sessionTimeoutMs(),
                usual.heartbeatIntervalMs(),
                image -> 0,
                usual.maxSize(),
                usual.assignors(),
                usual.migration(),
                usual.inlineCost()));
    }

    public GroupHarness(ConsumerGroupConfig config, GroupProtocols.Protocol... others) {
        this.protocol = new ServerAssignedProtocol(config);
        this.protocols = new GroupProtocols(
                Stream.concat(Stream.of(config.protocol()), Stream.of(others)).toList());
        this.core = newCore();
        core.onLoaded(image, nowMs);
    }

    // ---- requests

    public ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request) {
        return heartbeat(request, (short) 1);
    }

    public ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request, short version) {
        return call((context, reply) -> context.respond(
                reply, protocol.heartbeat(context, request, new RequestInfo("client", "/127.0.0.1", version))));
    }

    /** Sends a heartbeat from a client with restricted topic access. */
    ConsumerGroupHeartbeatResponseData heartbeat(ConsumerGroupHeartbeatRequestData request, TopicAccess access) {
        RequestInfo from = new RequestInfo("client", "/127.0.0.1", (short) 1, access);
        return call((context, reply) -> context.respond(reply, protocol.heartbeat(context, request, from)));
    }

    /** Processes a request, appends its records, runs computations unless deferred, and returns the response. */
    public <R> R call(BiConsumer<DecisionContext, Reply<R>> request) {
        return call(request, 0);
    }

    /** Like {@link #call}, for a response that may require a short clock advance. */
    public <R> R callLater(BiConsumer<DecisionContext, Reply<R>> request) {
        return call(request, 10);
    }

    private <R> R call(BiConsumer<DecisionContext, Reply<R>> request, long timeoutMs) {
        List<R> responses = new ArrayList<>();
        submit(request, responses::add);
        for (long ms = 0; responses.isEmpty() && ms < timeoutMs; ms++) {
            advance(1);
        }
        assertEquals(1, responses.size(), "answers");
        return responses.get(0);
    }

    /** Like {@link #call}, for a response that may arrive much later. */
    public <R> void submit(BiConsumer<DecisionContext, Reply<R>> request, Consumer<R> answer) {
        Reply<R> reply = new Reply<>() {
            @Override
            public void send(R response) {
                answer.accept(response);
            }

            @Override
            public void fail(Errors error) {
                throw new AssertionError(error);
            }
        };
        decide(new GroupRequest() {
            @Override
            public String groupId() {
                return GROUP;
            }

            @Override
            public void decide(DecisionContext context) {
                request.accept(context, reply);
            }
        });
    }

    public void decide(GroupRequest request) {
        done(core.decide(request, image, nowMs));
    }

    public void compute() {
        while (!computations.isEmpty()) {
            decide(computations.poll().compute());
        }
    }

    /** Advances the clock, running a tick at each of the core's deadlines. */
    public void advance(long ms) {
        long until = nowMs + ms;
        while (core.nextDeadlineMs() <= until) {
            nowMs = Math.max(nowMs, core.nextDeadlineMs());
            done(core.tick(image, nowMs));
        }
        nowMs = until;
    }

    private void done(CoordinatorDecision<GroupRecord, GroupRequest> decision) {
        log.addAll(decision.records());
        computations.addAll(decision.computations());
        decision.responses().forEach(DeferredResponse::send);
        if (!defer) {
            compute();
        }
    }

    // ---- state

    ServerAssignedGroup group() {
        ServerAssignedGroup group = groupOrNull();
        assertNotNull(group, "no consumer group");
        return group;
    }

    ServerAssignedGroup groupOrNull() {
        return core.groups().stream()
                .filter(ServerAssignedGroup.class::isInstance)
                .map(ServerAssignedGroup.class::cast)
                .findFirst()
                .orElse(null);
    }

    public GroupCore core() {
        return core;
    }

    public List<GroupRecord> snapshot() {
        List<GroupRecord> records = new ArrayList<>();
        core.state().snapshot(records::add);
        return records;
    }

    /** Starts a snapshot, or completes it and drops the records before its start. */
    public void compact() {
        if (compactedFrom < 0) {
            compactedFrom = log.size();
        } else {
            log.addAll(snapshot());
            log.subList(0, compactedFrom).clear();
            compactedFrom = -1;
        }
    }

    /** Discards the core and loads a new one from the serialized log. */
    public void restart() {
        List<GroupRecord> before = snapshot();
        GroupCore loaded = newCore();
        log.forEach(record -> loaded.apply(copy(record)));
        core = loaded;
        computations.clear();
        assertEquals(before, snapshot(), "replaying the log yields the same state");
        core.onLoaded(image, nowMs);
    }

    private GroupCore newCore() {
        return TestGroups.newCore(protocols, config, () -> new Uuid(42, ++ids));
    }

    private GroupRecord copy(GroupRecord record) {
        if (!(record instanceof ConsumerGroupRecord<?> of)) {
            return record;
        }
        ByteWriter key = new ByteWriter();
        of.writeKey(key);
        ByteReader value = null;
        if (!of.isTombstone()) {
            ByteWriter out = new ByteWriter();
            of.writeValue(out);
            value = new ByteReader(out.toByteArray());
        }
        ConsumerGroupRecord<?> read = protocols.read(of.type(), of.groupId(), new ByteReader(key.toByteArray()), value);
        assertEquals(record, read);
        if (value != null) {
            value.expectEnd();
        }
        return read;
    }

    // ---- metadata

    public Uuid createTopic(String name, int partitions) {
        Uuid id = new Uuid(7, image.version() + 1);
        metadata(new TopicCreated(new TopicImage(
                id,
                name,
                partitions,
                name.startsWith("__"),
                Placements.of(PLACEMENT),
                Configs.of(java.util.Map.of()))));
        return id;
    }

    public void growTopic(String name, int partitions) {
        metadata(new PartitionsAdded(image.topic(name).orElseThrow().id(), partitions, List.of(PLACEMENT)));
    }

    public void deleteTopic(String name) {
        metadata(new TopicDeleted(image.topic(name).orElseThrow().id()));
    }

    /** Simulates an ACL change. */
    void changeAcls() {
        AclGrant none = new AclGrant("User:" + image.version(), new ResourceName((byte) 2, false, "any"), List.of());
        AccessControlEntry read =
                new AccessControlEntry(none.principal(), "*", AclOperation.READ, AclPermissionType.ALLOW);
        metadata(new AclsChanged(none.with(read, true)));
    }

    public void metadata(MetadataRecord record) {
        image = image.apply(image.version() + 1, List.of(record));
    }
}
