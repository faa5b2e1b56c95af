package io.braid.broker.queue.session;

import io.braid.broker.access.Caller;
import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.handler.LongPoll;
import io.braid.broker.handler.PartitionLeaderHints;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.share.QueueDelivery;
import io.braid.broker.share.QueueDelivery.Delivery;
import io.braid.image.ClusterImage;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * One request from its acknowledgements to its response. The round visits the session's ready partitions shard by shard
 * with the remaining demand. If it finds no records, it parks until a queue wakes the session or its wait ends.
 *
 * <p>Owned by the session, except for {@link #claim}.
 */
final class ShareRound {
    /** The packed partitions that become ready at a time. No more follow while as many are reading their logs or have failed. */
    static final int MAX_UNPACKED = 1024;
    /** Each fetch unpacks some partitions, so that busy partitions do not starve the packed ones. */
    private static final int UNPACKED_PER_FETCH = 256;

    /** The time that any fetch allows for queues that are reading their logs. */
    private static final long READING_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(300);

    /** A read that finds no available record wakes no waiter, so the round checks again, at doubling intervals. */
    private static final long READING_RECHECK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /**
     * The shortest wait while the member's own locks hold records back. Clients send no acknowledgement while a fetch is
     * in flight, so a full wait would stall an ordered queue.
     */
    private static final long HELD_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** That wait grows to this fraction of the time since the last delivery, so a slow worker does not cause busy polling. */
    private static final int HELD_WAIT_DIVISOR = 4;

    /** The pause before a fetch that found less than {@code MinBytes} tries again. */
    private static final long MIN_BYTES_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Limits the reservation of one visit, because clients request far more bytes than their records need. */
    private static final int MAX_VISIT_BYTES = 4 << 20;

    private final ShareServices services;
    private final ShareSession session;
    private final ShareRequest request;
    private final ShareResponse response;
    private final FetchBudget budget;
    private final ReadQuota quota;
    private final LockedRecords locked;
    private final int maxBytes;
    private final long startNs;
    private final LongPoll poll;

    // The next round visits these partitions again, as well as those with records.
    private final Set<SessionPartition> failed = new LinkedHashSet<>();
    private final Set<SessionPartition> reading = new LinkedHashSet<>();
    private final Set<SessionPartition> held = new LinkedHashSet<>();

    private boolean interrupted;
    private boolean visited;
    private boolean full;

    /** The shards whose acknowledgements are not committed yet, plus one until the fetch has ended. */
    private int unfinished = 1;

    ShareRound(ShareServices services, ShareSession session, ShareRequest request, FetchBudget budget) {
        this.startNs = request.context().runtime().nowNs();
        this.services = services;
        this.session = session;
        this.request = request;
        this.budget = budget;
        this.response = new ShareResponse(request);
        this.quota = services.quotas().apply(request.context());
        this.locked = new LockedRecords(services, request.member(), quota, budget);
        this.maxBytes = Math.max(1, request.data().maxBytes());
        this.poll = request.newPoll(this::recheckReading);
    }

    void start() {
        for (var committed : AcknowledgementBatches.submit(services, request, response)) {
            unfinished++;
            var unused = committed.thenAccept(errors -> session.serial().execute(() -> {
                errors.forEach((id, error) -> response.setAcknowledgeError(id, new ApiError(error, null)));
                onPartFinished();
            }));
        }
        if (request.opens()) { // as in Kafka, the first response lists every partition
            request.added().forEach(response::partition);
        }
        if (request.wantsRecords() && session.hasDue()) {
            session.unpack(session.ready().size() < MAX_UNPACKED ? UNPACKED_PER_FETCH : 1);
        }
        advance();
    }

    /** Returns true if the round was parked and may read; the caller must then call {@link #advance}. Callable from any thread. */
    boolean claim() {
        return poll.isParked() && mayRead() && poll.claim();
    }

    void endWait() {
        interrupted = true;
        poll.expire();
    }

    private void recheckReading() {
        reading.forEach(session.ready()::addLast);
        advance();
    }

    private boolean mayRead() {
        return quota.allowedBytes() > 0
                && !budget.excludesConnection()
                && !request.context().connection().closed();
    }

    /** Visits the next ready partitions, waits, or ends the fetch. */
    void advance() {
        if (!request.wantsRecords()
                || full
                || locked.count() >= request.data().maxRecords()
                || locked.bytes() >= maxBytes
                || !mayRead()) {
            onPartFinished();
            return;
        }
        long elapsedNs = poll.elapsedNs();
        while ((!visited || elapsedNs < poll.maxWaitNs() + READING_WAIT_NS) && hasReady()) {
            List<SessionPartition> turn = session.ready().take();
            turn.removeIf(partition -> !admit(partition));
            if (!turn.isEmpty()) {
                visit(turn);
                return;
            }
        }
        long leftNs = waitNs() - elapsedNs;
        if (leftNs <= 0
                || (locked.count() > 0 && locked.bytes() >= request.data().minBytes())) {
            onPartFinished();
            return;
        }
        try {
            if (locked.count() > 0) {
                pause(Math.min(leftNs, MIN_BYTES_PAUSE_NS));
            } else {
                long recheckNs = reading.isEmpty() ? leftNs : Math.max(READING_RECHECK_NS, elapsedNs);
                poll.parkFor(Math.min(leftNs, recheckNs), session.serial());
            }
        } catch (RejectedExecutionException e) {
            onPartFinished(); // The node is stopping.
        }
    }

    private boolean hasReady() {
        return !session.ready().isEmpty()
                || (locked.count() == 0
                        && reading.size() + failed.size() < MAX_UNPACKED
                        && session.unpack(MAX_UNPACKED));
    }

    /** Returns the total time that the round may wait, given the states of its queues. */
    private long waitNs() {
        if (!reading.isEmpty() && !interrupted && locked.count() == 0) {
            return Math.max(poll.maxWaitNs(), READING_WAIT_NS);
        }
        if (!held.isEmpty() && !request.isSessionless()) {
            return Math.min(
                    poll.maxWaitNs(), Math.max(HELD_WAIT_NS, (startNs - session.lastDeliveryNs()) / HELD_WAIT_DIVISOR));
        }
        return poll.maxWaitNs();
    }

    /** Returns the records to their queues and tries again later. A parked round would be woken by its own records. */
    private void pause(long delayNs) {
        // Locks must not run down during the wait, and a later visit could not extend a partition's records in order.
        locked.partitions().forEach(session.ready()::addLast);
        locked.returnAll();
        var unused = request.context()
                .connection()
                .eventLoop()
                .schedule(() -> session.serial().execute(this::advance), delayNs, TimeUnit.NANOSECONDS);
    }

    /** Returns whether to visit a partition in this turn. */
    private boolean admit(SessionPartition partition) {
        if (locked.partitions().contains(partition) || failed.contains(partition)) {
            return false;
        }
        reading.remove(partition);
        held.remove(partition);
        ClusterImage image = services.image().get();
        ApiError error =
                PartitionAccess.check(image, services.authorizer(), Caller.of(request.context()), partition.queue());
        if (error.isFailure()) {
            fail(partition, error);
            // An erasure can take hours, and clients repeat a failed fetch immediately.
            if (session.hasOnly(failed.size()) && error.error() != Errors.KAFKA_STORAGE_ERROR) {
                poll.expire();
            }
            return false;
        }
        int shardId = PartitionAccess.shardOf(image, partition.queue());
        if (partition.shardId != shardId) { // the partition has moved, or is newer than the session
            partition.shardId = shardId;
            session.ready().addLast(partition);
            return false;
        }

        return true;
    }

    private void visit(List<SessionPartition> turn) {
        session.onVisit(request.context().principal(), turn);
        visited = true;
        int granted =
                budget.reserve(Math.min(Math.min(maxBytes - locked.bytes(), MAX_VISIT_BYTES), quota.allowedBytes()));
        QueueDelivery.Demand demand = new QueueDelivery.Demand(
                request.member(),
                request.context().principal().toString(),
                request.data().maxRecords() - locked.count(),
                Math.max(1, granted),
                request.limitsRecords());
        var unused = services.queues()
                .fetch(turn.get(0).shardId, demand, turn)
                .whenComplete((deliveries, thrown) -> session.serial().execute(() -> {
                    budget.release(granted);
                    if (thrown == null) {
                        onVisited(turn, deliveries, granted);
                    } else {
                        turn.forEach(partition -> fail(partition, ApiError.fromThrowable(thrown)));
                    }
                    advance();
                }));
    }

    private void onVisited(List<SessionPartition> turn, List<Delivery> deliveries, int grantedBytes) {
        long limitBytes = (long) locked.bytes() + grantedBytes;
        ArrayDeque<SessionPartition> unserved = new ArrayDeque<>(0);
        for (int i = 0; i < turn.size(); i++) {
            SessionPartition partition = turn.get(i);
            Delivery delivery = deliveries.get(i);
            if (delivery.acquired().isEmpty()) {
                delivery.records().release();
                onEmpty(partition, delivery, unserved);
            } else if (locked.count() > 0
                    && (long) locked.bytes() + delivery.records().sizeInBytes() > limitBytes) {
                locked.returnToQueue(partition, delivery); // only the first batch of a response may exceed the limit
                unserved.push(partition);
            } else {
                locked.add(partition, delivery);
            }
        }
        full |= locked.count() > 0 && !unserved.isEmpty();
        unserved.forEach(session.ready()::addFirst);
    }

    private void onEmpty(SessionPartition partition, Delivery delivery, ArrayDeque<SessionPartition> unserved) {
        if (delivery.error() != Errors.NONE) {
            fail(partition, new ApiError(delivery.error(), delivery.message().isEmpty() ? null : delivery.message()));
            return;
        }
        switch (delivery.availability()) {
            case READY -> unserved.push(partition);
            case READING -> reading.add(partition);
            case HELD -> held.add(partition);
            case IDLE -> session.onIdle(partition);
            case EMPTY -> {}
        }
    }

    /** Only a leader change ends the wait. Clients retry without a backoff, so a lasting error would make them spin. */
    private void fail(SessionPartition partition, ApiError error) {
        failed.add(partition);
        response.setFetchError(partition.queue(), error);
        if (PartitionLeaderHints.isStale(error.error())) {
            poll.expire();
        }
    }

    private void onPartFinished() {
        if (--unfinished > 0) {
            return;
        }
        poll.close();
        for (Set<SessionPartition> again : List.of(reading, held, failed, locked.partitions())) {
            again.forEach(session.ready()::addLast);
        }
        if (request.context().connection().closed()) {
            locked.returnAll();
        }
        locked.addTo(response);
        response.reportErrors(services.image().get(), services.traffic());
        session.onRoundEnded(request, locked.count() > 0);
        response.send(services.lockDurationMs().applyAsInt(request.group()));
    }
}
