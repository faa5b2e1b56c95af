package io.braid.broker.queue.core;

import io.braid.broker.config.key.QueueSettings;
import io.braid.broker.coordinator.DeadlineHeap;
import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueEvents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Gives ready records to members, and applies their outcomes. Owned by the shard thread. */
final class Locks {
    /** The number of records in one turn of a tenant, if others are waiting. */
    private static final int TURN_RECORDS = 16;

    /** Each member's locked ranges, ascending and never empty. */
    private final Map<String, List<RecordRange>> byMember = new LinkedHashMap<>();

    private final ShareQueue queue;
    private final Unfinished unfinished;
    private int records;
    /** No lock expires before this time. */
    private long nextExpiryMs = DeadlineHeap.NEVER;

    Locks(ShareQueue queue, Unfinished unfinished) {
        this.queue = queue;
        this.unfinished = unfinished;
    }

    int records() {
        return records;
    }

    boolean isHolder(String member) {
        return byMember.containsKey(member);
    }

    long nextExpiryMs() {
        return records == 0 ? DeadlineHeap.NEVER : nextExpiryMs;
    }

    boolean canAcquire() {
        return nextTenant() != null;
    }

    private Tenant nextTenant() {
        return records < queue.settings().maxRecordLocks() ? unfinished.tenants.next(maxTenantLocks()) : null;
    }

    private int maxTenantLocks() {
        return queue.isView() ? queue.settings().maxTenantRecordLocks() : Integer.MAX_VALUE;
    }

    /** Locks records, and returns them in offset order whichever tenant came first: clients lose records that arrive out of order. */
    List<AcquiredRange> acquire(Allowance allowance) {
        List<RecordRange> taken = new ArrayList<>();
        int total = 0;
        int limit = Integer.MAX_VALUE;
        for (Tenant tenant = nextTenant(); tenant != null && !allowance.isSpent(); tenant = nextTenant()) {
            RecordRange range = tenant.ready.element();
            int isolation = isolationLimit(range);
            if (total > 0 && isolation != limit) {
                break;
            }
            limit = isolation;
            boolean alone = unfinished.tenants.readyTenants() == 1;
            int freeLocks =
                    Math.min(queue.settings().maxRecordLocks() - records, maxTenantLocks() - tenant.lockedRecords);
            int count = Math.min(
                    Math.min(allowance.fit(range, !queue.isView()), limit - total),
                    alone ? freeLocks : Math.min(freeLocks, TURN_RECORDS));
            if (count == 0) {
                break;
            }
            unfinished.tenants.endTurn(tenant, count);
            if (count < range.count()) {
                unfinished.tenants.addReady(unfinished.ranges.split(range, range.first + count));
            }
            lock(range);
            allowance.spend(range);
            taken.add(range);
            total += count;
        }
        for (RecordRange range : taken) {
            range.cohort = range.deliveries == 0 || range.cohort == 0 ? total : range.cohort;
        }
        queue.count(QueueEvents.Kind.DELIVERED, total);
        taken.sort(RecordRange.BY_OFFSET);
        if (!taken.isEmpty()) {
            List<RecordRange> held = byMember.computeIfAbsent(allowance.demand.member(), any -> new ArrayList<>());
            held.addAll(taken);
            held.sort(RecordRange.BY_OFFSET);
        }
        return merge(taken);
    }

    /**
     * Returns the size limit of a delivery that contains a range. As in Kafka, it halves with each of the later attempts, and the last
     * attempt has one record, so that a record that crashes its worker does not use up the attempts of its neighbors.
     */
    private int isolationLimit(RecordRange range) {
        int attempts = queue.settings().deliveryCountLimit();
        if (range.deliveries >= Math.max(1, attempts - 1)) {
            return 1;
        }
        int halvings = range.deliveries - Math.max(2, (attempts + 1) / 2) + 1;
        if (halvings <= 0) {
            return Integer.MAX_VALUE;
        }
        return Math.max(1, Math.max(range.cohort, range.count()) >> Math.min(halvings, Integer.SIZE - 1));
    }

    private static List<AcquiredRange> merge(List<RecordRange> taken) {

        List<AcquiredRange> merged = new ArrayList<>();
        int start = 0;
        for (int i = 1; i <= taken.size(); i++) {
            RecordRange last = taken.get(i - 1);
            if (i == taken.size()
                    || taken.get(i).first != last.last + 1
                    || taken.get(i).deliveries != last.deliveries) {
                merged.add(new AcquiredRange(taken.get(start).first, last.last, last.deliveries + 1));
                start = i;
            }
        }
        return merged;
    }

    private void lock(RecordRange range) {
        range.state = RecordRange.State.ACQUIRED;

        records += range.count();
        extend(range);
    }

    private void extend(RecordRange range) {
        range.dueMs = queue.nowMs() + queue.settings().lockDurationMs();
        nextExpiryMs = Math.min(nextExpiryMs, range.dueMs);
    }

    /** The caller removes the range from its member. */
    private void unlock(RecordRange range) {

        records -= range.count();
        range.state = RecordRange.State.READY;
        range.dueMs = 0;
        unfinished.tenants.onUnlocked(range);
    }

    /**
     * Returns whether the member holds every unfinished record of the acknowledgements. Above the start offset, a record without a
     * range may still be in a trail or span, so confirming it would be wrong. So would confirming a record that has failed.
     */
    boolean holds(String member, List<Acknowledgement> acknowledgements) {
        List<RecordRange> held = byMember.getOrDefault(member, List.of());
        long highestUnheld = -1;
        int i = 0;
        for (Acknowledgement one : acknowledgements) {
            long next = one.firstOffset();
            long unheld = -1;
            while (i < held.size() && held.get(i).last < next) {
                i++;
            }
            for (int k = i; k < held.size() && held.get(k).first <= one.lastOffset(); k++) {
                unheld = held.get(k).first > next ? held.get(k).first - 1 : unheld;
                next = held.get(k).last + 1;
            }
            unheld = next <= one.lastOffset() ? one.lastOffset() : unheld;
            if (unheld >= 0 && one.type() == Acknowledgement.Type.RENEW) {
                return false;
            }
            if (one.type() != Acknowledgement.Type.RETURN) {
                highestUnheld = Math.max(highestUnheld, unheld);
            }
        }
        return highestUnheld < 0 || (queue.isFinishedThrough(highestUnheld) && !hasFailed(acknowledgements));
    }

    /** Returns whether a redrive would deliver any record of the ascending acknowledgements. */
    private boolean hasFailed(List<Acknowledgement> acknowledgements) {
        TreeMap<Long, Long> lastByFirst = new TreeMap<>();
        acknowledgements.stream()
                .filter(one -> one.type() != Acknowledgement.Type.RETURN && one.type() != Acknowledgement.Type.GAP)
                .forEach(one -> lastByFirst.put(one.firstOffset(), one.lastOffset()));
        return unfinished.history.ranges().anyMatch(failed -> {
            Map.Entry<Long, Long> nearest = lastByFirst.floorEntry(failed.last);
            return nearest != null && nearest.getValue() >= failed.first;
        });
    }

    /** Applies ascending acknowledgements to those of their records that the member holds. Returns the number of gaps among them. */
    long apply(String member, List<Acknowledgement> acknowledgements) {
        long gaps = 0;
        ArrayDeque<RecordRange> held = new ArrayDeque<>(byMember.getOrDefault(member, List.of()));
        List<RecordRange> kept = new ArrayList<>();
        for (Acknowledgement one : acknowledgements) {
            long applied = 0;
            while (!held.isEmpty() && held.element().first <= one.lastOffset()) {
                RecordRange range = held.remove();
                boolean precedes = range.first < one.firstOffset();
                long last = precedes ? one.firstOffset() - 1 : one.lastOffset();
                if (range.last > last) {
                    held.addFirst(unfinished.ranges.split(range, last + 1));
                }
                if (!precedes) {
                    applied += range.count();
                    apply(range, one.type());
                }
                if (range.state == RecordRange.State.ACQUIRED) {
                    kept.add(range);
                }
            }
            count(one.type(), applied);
            gaps += one.type() == Acknowledgement.Type.GAP ? applied : 0;
        }
        kept.addAll(held);
        byMember.compute(member, (any, old) -> kept.isEmpty() ? null : kept);
        return gaps;
    }

    private void apply(RecordRange range, Acknowledgement.Type type) {
        switch (type) {
            case RENEW -> extend(range);
            case RELEASE -> release(range, queue.settings().backoff());
            case RETURN -> {
                unlock(range);
                unfinished.schedule(range);
            }
            case ACCEPT, GAP -> {
                unlock(range);
                unfinished.finish(range);
                queue.requireWrite();
            }
            case REJECT -> {
                unlock(range);
                range.deliveries++;
                unfinished.fail(range, DeadLetterBatch.Cause.REJECTED);
            }
        }
    }

    private void count(Acknowledgement.Type type, long applied) {
        switch (type) {
            case ACCEPT -> queue.count(QueueEvents.Kind.ACCEPTED, applied);
            case RELEASE -> queue.count(QueueEvents.Kind.RELEASED, applied);
            case REJECT -> queue.count(QueueEvents.Kind.REJECTED, applied);
            case RENEW -> queue.count(QueueEvents.Kind.RENEWED, applied);
            case GAP, RETURN -> {}
        }
    }

    private void release(RecordRange range, QueueSettings.Backoff backoff) {
        unlock(range);
        if (++range.deliveries >= queue.settings().deliveryCountLimit()) {
            queue.count(QueueEvents.Kind.OUT_OF_ATTEMPTS, range.count());
            unfinished.fail(range, DeadLetterBatch.Cause.OUT_OF_ATTEMPTS);
            return;
        }
        double random =
                new SplittableRandom(31 * range.first + queue.id().partition() + (queue.nowMs() << 20)).nextDouble();
        range.dueMs = queue.nowMs() + backoff.waitMs(range.deliveries, random);
        unfinished.changes.put(range);
        unfinished.schedule(range);
        queue.requireWrite();
    }

    /** Releases the records of a member that has left. They have not failed, so there is no backoff. */
    void releaseAll(String member) {
        for (RecordRange range : byMember.getOrDefault(member, List.of())) {
            queue.count(QueueEvents.Kind.RELEASED, range.count());
            release(range, QueueSettings.Backoff.NONE);
        }
        byMember.remove(member);
    }

    void expire() {
        if (nextExpiryMs > queue.nowMs()) {
            return;
        }
        nextExpiryMs = DeadlineHeap.NEVER;
        for (RecordRange range :
                byMember.values().stream().flatMap(List::stream).toList()) {
            if (range.dueMs <= queue.nowMs()) {
                queue.count(QueueEvents.Kind.LOCK_EXPIRED, range.count());
                release(range, queue.settings().backoff());
            } else {
                nextExpiryMs = Math.min(nextExpiryMs, range.dueMs);
            }
        }
        byMember.values().forEach(held -> held.removeIf(range -> range.state != RecordRange.State.ACQUIRED));
        byMember.values().removeIf(List::isEmpty);
    }
}
