package io.braid.broker.queue.session;

import io.braid.broker.share.QueueId;
import io.braid.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ApiError;

/**
 * One member's partitions on this broker. Serves the member's requests one at a time; a new request ends the wait of
 * the previous one. A sessionless request gets a temporary session, whose end releases no locks.
 *
 * <p>Owned by its {@link SerialExecutor}. Any thread may call {@link #submit}, {@link #wake}, {@link #endWait} and {@link #onDisconnect}.
 */
final class ShareSession {
    private final ShareServices services;
    private final String group;
    private final String member;
    private final boolean temporary;
    private final Runnable onClosed;
    private final SessionCharge charge;
    private final Executor serial = new SerialExecutor();
    private final Map<QueueId, SessionPartition> partitions = new HashMap<>();
    private final ReadyPartitions ready = new ReadyPartitions();

    /** The requests and disconnects that wait for the current request. */
    private final ArrayDeque<Runnable> pending = new ArrayDeque<>(2);

    private volatile ShareRound round; // null between requests
    private ShareConnection owner; // null before the first request
    private int nextEpoch;
    private long lastDeliveryNs = System.nanoTime();
    private boolean closed;

    ShareSession(ShareServices services, ShareRequest first, Runnable onClosed) {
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
                round.resume();
            }
        });
        return claimed;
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
            forget(List.copyOf(partitions.keySet()), false);
        }
        owner = connection;
        connection.sessions().add(this);
        if (request.context().connection().closed()) {
            onDisconnect(connection);
        }
    }

    /** Adds and forgets partitions, or closes the session if there is no memory for them. */
    private ApiError update(ShareRequest request) {
        List<QueueId> added = new ArrayList<>(request.added());
        added.removeIf(partitions::containsKey);
        ApiError error = charge.resize(partitions.size() + added.size());
        if (error.isFailure()) {
            close();
            return error;
        }
        if (temporary) { // no state remains that could rotate the partitions between requests
            Collections.shuffle(added, ThreadLocalRandom.current());
        }
        ClusterImage image = services.image().get();
        for (QueueId named : added) {
            // All partitions share one copy of the group id, which may be long.
            QueueId queue = new QueueId(group, named.topicId(), named.partition());
            ready.addLast(partitions.computeIfAbsent(
                    queue, id -> new SessionPartition(this, id, PartitionAccess.shardOf(image, id))));
        }
        forget(request.forgotten(), false);
        return charge.resize(partitions.size());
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
        forget(List.copyOf(partitions.keySet()), !temporary);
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

    int partitionCount() {
        return partitions.size();
    }

    long lastDeliveryNs() {
        return lastDeliveryNs;
    }

    /** Called just before the response is sent. */
    void onRoundEnded(ShareRequest request, boolean delivered) {
        round = null;
        if (delivered) {
            lastDeliveryNs = System.nanoTime();
        }
        if (temporary || request.closes()) {
            close();
        }
        if (!pending.isEmpty()) {
            serial.execute(this::servePending);
        }
    }
}
