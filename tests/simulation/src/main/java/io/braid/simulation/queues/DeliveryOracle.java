package io.braid.simulation.queues;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.QueueService;
import io.braid.broker.queue.core.Acquisition;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery.Delivery;
import io.braid.broker.share.QueueId;
import io.braid.broker.share.QueueWaiter;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.records.FetchedRecords;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.kernel.SimProcess;
import io.braid.simulation.ledger.Write;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;

/** Checks each delivery as it leaves the leader, because a worker cannot distinguish a wrong delivery from a delayed response. */
final class DeliveryOracle extends Actor {
    private static final String QUEUE = "broker.queue.";
    private static final String ORDERED = "a queue keeps the order of each key";

    private final Map<String, QueueGroup> groups;
    private final Map<QueueId, NavigableMap<Long, Attempts>> delivered = new HashMap<>();

    /** By shard: the latest time on any leader's clock. A record stays due if the next leader's clock is behind. */
    private final Map<Integer, Long> clocksMs = new HashMap<>();

    private ClusterImage newest;

    /** @param current whether no leader of a queue knew a successor of this one when the fetch started */
    private record Fetch(QueueGroup group, QueueId queue, int shardId, long step, boolean current) {
        /** Returns whether the fetch must observe an event. Only an unordered queue can still deliver on a deposed leader. */
        boolean follows(long eventStep) {
            return step > eventStep && (current || group.ordering != QueueOrdering.NONE);
        }
    }

    private final Map<List<Object>, Long> fetchedMs = new HashMap<>();

    DeliveryOracle(Cluster cluster, Map<String, QueueGroup> groups) {
        super(cluster);
        this.groups = groups;
        cluster.probes.around(QUEUE + "QueueService.fetch", this::onFetch);
        cluster.probes.around(QUEUE + "QueueService.acknowledge", this::onAcknowledge);
        cluster.probes.around(QUEUE + "core.QueueCore.acquire", this::onAcquire);
        cluster.probes.around(QUEUE + "core.QueueCore.decision", call -> {
            clocksMs.merge(
                    call.field("environment.shardId", Integer.class), call.field("nowMs", Long.class), Math::max);
            return call.proceed();
        });
        cluster.probes.around(QUEUE + "core.QueueCore.redrive", call -> {
            Optional.ofNullable(groups.get(call.argument(String.class))).ifPresent(QueueGroup::onRedrive);
            return call.proceed();
        });
    }

    /** Returns when a leader last received a fetch of a group for a partition number, or -1. */
    long fetchedMs(String group, int partition) {
        return fetchedMs.getOrDefault(List.of(group, partition), -1L);
    }

    private ClusterImage imageOf(Probes.Call call) {
        ClusterImage image = call.field("node", QueueService.Node.class).image().get();
        newest = newest == null || image.version() > newest.version() ? image : newest;
        return image;
    }

    /** Observes a result before the node continues with it. */
    @SuppressWarnings("FutureReturnValueIgnored") // The node receives the future.
    private Object whenDone(Probes.Call call, Consumer<Object> observer) throws Throwable {
        return ((CompletableFuture<?>) call.proceed()).whenComplete((result, thrown) -> {
            try {
                if (thrown == null && SimProcess.isCallerAlive()) {
                    observer.accept(result);
                }
            } catch (RuntimeException e) {
                world.kernel.fail(e);
            }
        });
    }

    private NavigableMap<Long, Attempts> deliveredBy(QueueId queue) {
        return delivered.computeIfAbsent(queue, unused -> new TreeMap<>());
    }

    private static List<QueueId> queuesOf(Probes.Call call) {
        List<?> waiters = call.argument(List.class);
        return waiters.stream().map(waiter -> ((QueueWaiter) waiter).queue()).toList();
    }

    /** Counts attempts, which apply even if the lock ends before the leader has read the record. */
    private Object onAcquire(Probes.Call call) throws Throwable {
        List<?> results = (List<?>) call.proceed();
        List<QueueId> queues = queuesOf(call);
        for (int i = 0; i < results.size(); i++) {
            for (AcquiredRange range : ((Acquisition) results.get(i)).ranges()) {
                deliveredBy(queues.get(i))
                        .subMap(range.firstOffset(), range.lastOffset() + 1)
                        .values()
                        .forEach(
                                record -> record.deliveryCount = Math.max(record.deliveryCount, range.deliveryCount()));
            }
        }
        return results;
    }

    private Object onFetch(Probes.Call call) throws Throwable {
        int shardId = call.argument(Integer.class);
        boolean leads = imageOf(call)
                .shard(shardId)
                .filter(shard -> shard.leader() == cluster.caller().orElseThrow().id)
                .equals(newest.shard(shardId));
        queuesOf(call).forEach(queue -> fetchedMs.put(List.of(queue.group(), queue.partition()), world.nowMs()));
        List<Fetch> fetches = queuesOf(call).stream()
                .map(queue -> new Fetch(
                        groups.get(queue.group()),
                        queue,
                        shardId,
                        world.timeline.steps(),
                        leads
                                && newest.topic(queue.topicId())
                                        .filter(topic -> topic.shardOf(queue.partition()) == shardId)
                                        .isPresent()))
                .toList();
        return whenDone(call, results -> {
            for (int i = 0; i < fetches.size(); i++) {
                if (fetches.get(i).group != null) {
                    onDelivery(fetches.get(i), (Delivery) ((List<?>) results).get(i));
                }
            }
        });
    }

    private void onDelivery(Fetch fetch, Delivery delivery) {
        Iterator<Record> sent = delivery.records().parts().stream()
                .map(part -> MemoryRecords.readableRecords(
                        ((FetchedRecords.Bytes) part).buffer().nioBuffer()))
                .flatMap(records -> StreamSupport.stream(records.records().spliterator(), false))
                .iterator();
        for (AcquiredRange range : delivery.acquired()) {
            world.log(fetch.queue + " delivers " + range);
            for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
                Record record = sent.next(); // Like a client, this only moves forward.
                while (record.offset() != offset) {
                    record = sent.next();
                }
                if (record.hasValue()) {
                    onRecord(fetch, record, range.deliveryCount());
                }
            }
        }
    }

    private void onRecord(Fetch fetch, Record sent, int deliveryCount) {
        QueueGroup group = fetch.group;
        TopicImage topic = newest.topic(fetch.queue.topicId()).orElseThrow();
        QueueGroup.Source source = topic.isView()
                ? sourceOf(sent.headers(), "braid.")
                : new QueueGroup.Source(topic.name(), fetch.queue.partition(), sent.offset());
        if (group.sources.stream().noneMatch(known -> known.name.equals(source.topic()))) {
            return;
        }
        Write write = cluster.ledger.onRead(
                source.topic(),
                source.partition(),
                source.offset(),
                UTF_8.decode(sent.value()).toString());
        Attempts record = group.of(write);
        deliveredBy(fetch.queue).put(sent.offset(), record);
        record.deliveryCount = Math.max(record.deliveryCount, deliveryCount);
        record.returns = record.redrives;
        group.onDelivered(write, newest);
        world.tally.count(record.redrives == 0 ? "queue deliveries" : "queue deliveries after a redrive");

        Supplier<String> detail = () -> group.name + " received " + write;

        world.check(
                !group.has("share.isolation.level", "read_committed") || write.mayBeCommitted(),
                "a queue delivers only visible, committed records",
                detail);
        boolean moved = newest.topic(source.topic()).orElseThrow().hasMoved(source.partition());
        long nowMs = moved ? Collections.max(clocksMs.values()) : clocksMs.get(fetch.shardId);
        boolean waived = group.wasRedriven && group.dueMs(write) == Jobs.MALFORMED;
        world.check(waived || nowMs >= group.dueMs(write), "a queue delivers nothing early", detail);
        if (record.redrives == 0 && !waived) {
            world.check(
                    !fetch.follows(record.releasedStep) || nowMs >= record.releasedMs + group.backoffMs,
                    "a retry waits for its backoff",
                    detail);
            world.check(!fetch.follows(record.confirmedStep), "a confirmed acknowledgment is never undone", detail);
            // After a move, two queues of a view share the partition's records.
            if (group.ordering != QueueOrdering.NONE && !(moved && topic.isView())) {
                world.check(!fetch.follows(record.passedStep), ORDERED, () -> detail.get() + " after a later record");
                passPredecessors(group, write);
            }
        }
    }

    private void passPredecessors(QueueGroup group, Write write) {
        for (Write earlier : write.topic
                .stored(write.partition)
                .headMap(write.offset(), false)
                .descendingMap()
                .values()) {
            if ((group.ordering == QueueOrdering.PARTITION || earlier.key.equals(write.key)) && group.isOwed(earlier)) {
                if (group.of(earlier).passedStep != Attempts.NEVER) {
                    return;
                }
                group.of(earlier).passedStep = world.timeline.steps();
                world.check(
                        group.mayBeFinished(earlier),
                        ORDERED,
                        () -> group.name + " received " + write + " before it finished " + earlier);
            }
        }
    }

    private Object onAcknowledge(Probes.Call call) throws Throwable {
        record Sent(QueueId queue, Acknowledgement.Type type, Attempts record) {
            void count(int change) {
                record.accepts += type == Acknowledgement.Type.ACCEPT ? change : 0;
                record.rejects += type == Acknowledgement.Type.REJECT ? change : 0;
            }
        }
        imageOf(call);
        long startMs = SimProcess.current().runtime().steadyMs();
        List<Sent> all = new ArrayList<>();
        Map<?, ?> request = call.argument(Map.class);
        request.forEach((queue, ranges) -> ((List<?>) ranges)
                .stream()
                        .map(Acknowledgement.class::cast)
                        .forEach(range -> deliveredBy((QueueId) queue)
                                .subMap(range.firstOffset(), range.lastOffset() + 1)
                                .values()
                                .forEach(record -> all.add(new Sent((QueueId) queue, range.type(), record)))));
        all.forEach(sent -> sent.count(1));
        return whenDone(call, result -> {
            Map<?, ?> errors = (Map<?, ?>) result;
            world.log(request + " returns " + errors.values());
            for (Sent sent : all) {
                if (errors.get(sent.queue) == Errors.INVALID_RECORD_STATE) {
                    sent.count(-1);
                } else if (errors.get(sent.queue) == Errors.NONE) {
                    onConfirmed(sent.record, sent.type, startMs);
                }
            }
        });
    }

    private void onConfirmed(Attempts record, Acknowledgement.Type type, long startMs) {
        world.tally.count("queue acknowledgments: " + type);
        if (type == Acknowledgement.Type.RELEASE) {
            record.releasedStep = world.timeline.steps();
            record.releasedMs = startMs;
        } else if (type == Acknowledgement.Type.ACCEPT || type == Acknowledgement.Type.REJECT) {
            record.confirmedStep = Math.min(record.confirmedStep, world.timeline.steps());
        }
    }

    /** Reads the headers of a view's record or of a dead letter. */
    static QueueGroup.Source sourceOf(Header[] headers, String prefix) {
        return new QueueGroup.Source(
                header(headers, prefix + "topic"),
                Integer.parseInt(header(headers, prefix + "partition")),
                Long.parseLong(header(headers, prefix + "offset")));
    }

    static String header(Header[] headers, String key) {
        return new String(new RecordHeaders(headers).lastHeader(key).value(), UTF_8);
    }
}
