package io.braid.broker.queue.session;

import io.braid.broker.share.QueueId;
import io.braid.broker.share.TopicWaiter;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;

/**
 * One member's partitions on this broker. Serves the member's requests one at a time; a new request ends the wait of
 * the previous one. A sessionless request gets a temporary session, whose end releases no locks.
 *
 * <p>Owned by its {@link SerialExecutor}. Any thread may call {@link #submit}, {@link #wake}, {@link #wakeAll}, {@link #endWait} and {@link #onDisconnect}.
 */
final class ShareSession implements TopicWaiter {
    private static final long SUBSCRIBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeRuntime runtime;
    private final ShareServices services;
    private final String group;
    private final String member;
    private final boolean temporary;
    private final Runnable onClosed;
    private final SessionCharge charge;
    private final Executor serial = new SerialExecutor();
    private final Map<QueueId, SessionPartition> partitions = new HashMap<>();
    private final ReadyPartitions ready = new ReadyPartitions();
    private final PackedPartitions packed = new PackedPartitions();
    /** The shards in which this session is a {@link TopicWaiter}. */
    private final Set<Integer> idleShards = new HashSet<>();
    /** The visited topics whose subscriptions may not be stored yet. */
    private final Set<Uuid> unsubscribed = new HashSet<>();

    /** The requests and disconnects that wait for the current request. */
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>(2);

    private volatile ShareRound round; // null between requests
    private ShareConnection owner; // null before the first request
    private int nextEpoch;
    /** Whether a shard has ended a registration since the current visit started, so that its idle partitions may not wake the session. */
    private boolean unregistered;

    private long subscribeAtNs;
    private long lastDeliveryNs;
    private boolean closed;

    ShareSession(ShareServices services, ShareRequest first, Runnable onClosed) {
        this.runtime = first.context().runtime();
        this.subscribeAtNs = runtime.nowNs();
        this.lastDeliveryNs = runtime.nowNs();
        this.services = services;
        this.group = first.group();
        this.member = first.member();
        this.temporary = first.isSessionless();
        this.onClosed = onClosed;
        this.charge = new SessionCharge(
                services.limits().fetch().sessionHeap(), first.context().principal(), group);
    }

    /** @param ifClosed runs instead of the request if the session closes first */
    void submit(ShareRequest request, ShareConnection connection, Runnable ifClosed) {
        enqueue(request.context().confined(() -> {
            if (closed) {
                ifClosed.run();
            } else {
                serve(request, connection);
            }
        }));
    }

    /** Closes the session, unless the member has reopened it on another connection. */
    void onDisconnect(ShareConnection connection) {
        enqueue(() -> {
            if (!closed && connection.sessions().contains(this)) {
                close();
            }
        });
    }

    void endWait() {
        enqueue(() -> {});
    }

    /** See {@link QueueWaiter#wake}. */
    boolean wake(SessionPartition partition) {
        ShareRound current = round;
        boolean claimed = current != null && current.claim();
        serial.execute(() -> {
            ready.addLast(partition);
            // A round may have parked since the first attempt.
            if (claimed || (round != null && round.claim())) {
                round.advance();
            }
        });
        return claimed;
    }

    @Override
    public void wake(Uuid topicId, int partition) {
        serial.execute(() -> {
            QueueId id = new QueueId(group, topicId, partition);
            if (partitions.containsKey(id)) {
                ready.addLast(partitions.get(id));
                resumeRound();
            } else if (packed.wake(id)) {
                resumeRound();
            }
        });
    }

    @Override
    public void wakeAll(Uuid topicId) {
        serial.execute(() -> {
            unregistered = true;
            packed.wakeAll(topicId);
            resumeRound();
        });
    }

    private void resumeRound() {
        if (round != null && round.claim()) {
            round.advance();
        }
    }

    private void enqueue(Runnable step) {
        serial.execute(() -> {
            pending.add(step);
            servePending();
        });
    }

    private void servePending() {
        while (round == null && !pending.isEmpty()) {
            pending.remove().run();
        }
        if (!pending.isEmpty()) {
            round.endWait();
        }
    }

    private void serve(ShareRequest request, ShareConnection connection) {
        ApiError error = request.checkEpoch(nextEpoch);
        if (error.isSuccess()) {
            if (request.opens() || owner == null) {
                bind(request, connection);
            }
            nextEpoch = ShareRequest.nextEpoch(request.epoch());
            error = request.isFetch() && !request.closes() ? update(request) : ApiError.NONE;
        }
        if (error.isFailure()) {
            services.traffic().rejected(ApiKeys.forId(request.context().apiKey()), error.error());
            ShareResponse.reject(request, error);
            return;
        }
        round = new ShareRound(services, this, request, connection.unsentRecords());
        round.start();
    }

    private void bind(ShareRequest request, ShareConnection connection) {
        if (owner != null) {
            owner.sessions().remove(this);
            forgetAll(false);
        }
        owner = connection;
        connection.sessions().add(this);
        if (request.context().connection().closed()) {
            onDisconnect(connection);
        }
    }

    /** Adds and forgets partitions, or closes the session if there is no memory for them. */
    private ApiError update(ShareRequest request) {
        ClusterImage image = services.image().get();
        List<QueueId> added = new ArrayList<>();
        for (QueueId id : request.added()) {
            if (partitions.containsKey(id) || packed.contains(id)) {
                continue;
            }
            if (added.size() >= ShareRound.MAX_UNPACKED && PartitionAccess.isInWideTopic(image, id)) {
                packed.addDue(id);
            } else {
                added.add(id);
            }
        }
        ApiError error = charge.resize(partitions.size() + added.size(), packed.heapBytes());
        if (error.isFailure()) {
            close();
            return error;
        }
        if (temporary) { // no state remains that could rotate the partitions between requests
            Collections.shuffle(added, new Random(runtime.fastRandom().nextLong()));
        }

        for (QueueId named : added) {
            // All partitions share one copy of the group id, which may be long.
            addReady(image, new QueueId(group, named.topicId(), named.partition()));
        }
        request.forgotten().forEach(packed::remove);
        forget(request.forgotten(), false);
        return recharge();
    }

    private void addReady(ClusterImage image, QueueId queue) {
        ready.addLast(partitions.computeIfAbsent(
                queue, id -> new SessionPartition(this, id, PartitionAccess.shardOf(image, id))));
    }

    private ApiError recharge() {
        return charge.resize(partitions.size(), packed.heapBytes());
    }

    private void forgetAll(boolean release) {
        forget(List.copyOf(partitions.keySet()), release);
        packed.clear();
        idleShards.forEach(shard -> services.queues().leaveTopics(shard, group, this));
        idleShards.clear();
    }

    private void forget(List<QueueId> ids, boolean release) {
        if (ids.isEmpty()) {
            return;
        }
        Map<Integer, List<SessionPartition>> byShard = new HashMap<>();
        for (QueueId id : ids) {
            SessionPartition partition = partitions.remove(id);
            if (partition != null) {
                partition.forgotten = true;
                // After a reopening, the member may hold locks in a partition that this session has not visited.
                if (partition.visited || (release && partition.shardId != PartitionAccess.NO_SHARD)) {
                    byShard.computeIfAbsent(partition.shardId, shard -> new ArrayList<>())
                            .add(partition);
                }
            }
        }
        ready.removeForgotten();
        byShard.forEach((shard, waiters) -> {
            var unused = services.queues().leave(shard, member, waiters, release);
        });
    }

    private void close() {
        closed = true;
        forgetAll(!temporary);
        charge.release();
        owner.sessions().remove(this);
        onClosed.run();
    }

    // ---- for the current round

    Executor serial() {
        return serial;
    }

    ReadyPartitions ready() {
        return ready;
    }

    /** Returns whether the session has only this many partitions, and none is packed. */
    boolean hasOnly(int count) {
        return partitions.size() == count && packed.isEmpty();
    }

    boolean hasDue() {
        return packed.hasDue();
    }

    /** Makes some due partitions ready, and returns whether there were any. If they exceed the session's memory, the next fetch fails. */
    boolean unpack(int maxPartitions) {
        if (!packed.hasDue() || recharge().isFailure()) {
            return false;
        }
        ClusterImage image = services.image().get();
        for (int i = 0; i < maxPartitions && packed.hasDue(); i++) {
            addReady(image, packed.takeDue(group));
        }
        return true;
    }

    /** Called before each visit to authorized partitions. */
    void onVisit(Principal user, List<SessionPartition> turn) {
        unregistered = false;
        Uuid previous = null;
        for (SessionPartition partition : turn) {
            Uuid topicId = partition.queue().topicId();
            if (!partition.visited && !topicId.equals(previous)) {
                previous = topicId;
                if (!unsubscribed.contains(topicId) && !subscribe(user, topicId)) {
                    unsubscribed.add(topicId);
                }
            }
            partition.visited = true;
        }
    }

    /** Returns whether no further attempt is necessary. */
    private boolean subscribe(Principal user, Uuid topicId) {
        return services.image()
                .get()
                .topic(topicId)
                .map(topic -> services.subscriber().ensure(user, group, topic.name()))
                .orElse(true);
    }

    /** Packs a partition that its shard has reported as idle, unless it was woken in the meantime. */
    void onIdle(SessionPartition partition) {
        idleShards.add(partition.shardId);
        if (partition.ready || unregistered) {
            ready.addLast(partition);
        } else {
            partition.forgotten = true;
            partitions.remove(partition.queue());
            packed.addIdle(partition.queue());
        }
    }

    long lastDeliveryNs() {
        return lastDeliveryNs;
    }

    /** Called just before the response is sent. */
    void onRoundEnded(ShareRequest request, boolean delivered) {
        round = null;
        if (delivered) {
            lastDeliveryNs = runtime.nowNs();
        }
        if (temporary || request.closes()) {
            close();
        } else if (!unsubscribed.isEmpty() && runtime.nowNs() - subscribeAtNs >= 0) {
            subscribeAtNs = runtime.nowNs() + SUBSCRIBE_INTERVAL_NS;
            unsubscribed.removeIf(topicId -> subscribe(request.context().principal(), topicId));
        }
        if (!pending.isEmpty()) {
            serial.execute(this::servePending);
        }
    }
}
