package io.braid.broker.queue.core;

import io.braid.broker.queue.store.Changes;
import io.braid.broker.queue.store.Row;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Holds the ready records, and lets tenants take turns. A tenant with more than its share of the ranges leaves its further
 * records in a {@link Trail}, so that the cursor can reach the other tenants' records. Owned by the shard thread.
 */
final class Tenants {
    private static final int TENANT_BYTES = 290;
    private static final int SHARED_RANGES = 4096;
    private static final int MIN_SHARE = 32;
    private static final int MAX_SHARE = 1024;

    /** Keeps a constant stream of arrivals from starving the rotation. */
    private static final int MAX_ARRIVALS_IN_A_ROW = 4;

    /** Receives the records that leave a tenant's trail. */
    @FunctionalInterface
    interface Admission {
        /** Admits the given offsets of an item, or returns false if there is no memory for them. */
        boolean admit(int item, long first, long last);
    }

    private final Map<Long, Tenant> byHash = new HashMap<>();
    /** The tenants with ready records, in the order of their turns. */
    private final ArrayDeque<Tenant> rotation = new ArrayDeque<>(1);

    /** Tenants that had no unfinished record until the cursor found one. Their first turn precedes the rotation. */
    private final ArrayDeque<Tenant> arrivals = new ArrayDeque<>(1);

    private final Set<Tenant> trailing = new LinkedHashSet<>();
    /** The trailing tenants that have room for many more ranges. */
    private final Set<Tenant> starving = new LinkedHashSet<>();

    private final Changes changes;
    private final long maxWaitingRanges;
    private final LongConsumer onLost;
    /** The result of the last lookup, or null. Most queues have only one tenant. */
    private Tenant recent;

    private long readyRecords;
    private int arrivalsInARow;

    Tenants(Changes changes, long maxWaitingRanges, LongConsumer onLost) {
        this.onLost = onLost;
        this.maxWaitingRanges = Math.max(2L * MAX_SHARE, maxWaitingRanges);
        this.changes = changes;
    }

    void restore(Row row) {
        Tenant tenant = of(row.key());
        tenant.restore(row);
        trailing.add(tenant);
        update(tenant);
    }

    private Tenant of(long hash) {
        if (recent == null || recent.hash != hash) {
            recent = byHash.computeIfAbsent(hash, Tenant::new);
        }
        return recent;
    }

    void addReady(RecordRange range) {
        Tenant tenant = of(range.tenant);
        range.state = RecordRange.State.READY;
        tenant.ready.add(range);
        readyRecords += range.count();
        update(tenant);
    }

    void removeReady(Predicate<RecordRange> filter) {
        List<Tenant> all = Stream.concat(arrivals.stream(), rotation.stream()).toList();
        for (Tenant tenant : all) {
            readyRecords -= tenant.ready.removeIf(filter);
            tenant.inRotation = !tenant.ready.isEmpty();
        }
        arrivals.removeIf(tenant -> !tenant.inRotation);
        rotation.removeIf(tenant -> !tenant.inRotation);
        all.forEach(this::update);
    }

    /** Returns whether a tenant of a view has no unfinished records. */
    boolean isIdle(long hash) {
        return hash != ScanResult.NONE && !byHash.containsKey(hash);
    }

    /** Gives priority to a tenant that was idle, if the record that was just admitted for it is ready. */
    void onArrival(long hash) {
        if (!rotation.isEmpty() && rotation.getLast().hash == hash) {
            arrivals.add(rotation.removeLast());
        }
    }

    boolean hasArrivals() {
        return !arrivals.isEmpty();
    }

    /** Returns the tenant whose turn it is, skipping those that hold {@code maxLocks} records, or null. */
    Tenant next(int maxLocks) {
        if (hasArrivals() && arrivalsInARow < MAX_ARRIVALS_IN_A_ROW) {
            return arrivals.element();
        }
        for (int left = rotation.size(); left > 0; left--) {
            if (rotation.element().lockedRecords < maxLocks) {
                return rotation.element();
            }
            rotation.add(rotation.remove());
        }
        return arrivals.peek();
    }

    /** Ends the turn of the tenant that {@link #next} returned: removes its first range, of which some records are now locked. */
    void endTurn(Tenant tenant, int lockedRecords) {
        boolean arrival = tenant == arrivals.peek();
        if (arrival || rotation.size() > 1 || tenant.ready.size() == 1) { // a lone tenant keeps its position
            (arrival ? arrivals : rotation).remove();
            tenant.inRotation = false;
        }
        arrivalsInARow = arrival ? Math.min(MAX_ARRIVALS_IN_A_ROW, arrivalsInARow + 1) : 0;
        readyRecords -= tenant.ready.remove().count();
        tenant.lockedRecords += lockedRecords;
        update(tenant);
    }

    void onUnlocked(RecordRange range) {
        Tenant tenant = of(range.tenant);
        tenant.lockedRecords -= range.count();
        update(tenant);
    }

    /** Records that a range starts (1) or stops (-1) waiting for its due time. */
    void onWaiting(RecordRange range, int change) {
        Tenant tenant = of(range.tenant);
        tenant.waitingRanges += change;
        update(tenant);
    }

    private void update(Tenant tenant) {
        if (!tenant.inRotation && !tenant.ready.isEmpty()) {
            tenant.inRotation = true;
            rotation.add(tenant);
        }
        if (tenant.hasRecords() && tenant.ready.size() <= share() / 4 && mayRefill(tenant)) {
            starving.add(tenant);
        } else if (!starving.isEmpty()) {
            starving.remove(tenant);
        }
        if (tenant.isUnused()) {
            byHash.remove(tenant.hash);
            recent = null;
        }
    }

    /** Returns the number of ready ranges that one tenant may have. */
    private int share() {
        int sharing = readyTenants() > SHARED_RANGES / MIN_SHARE ? readyTenants() : 1 + trailing.size();
        return Math.max(MIN_SHARE, Math.min(MAX_SHARE, SHARED_RANGES / sharing));
    }

    private boolean mayRefill(Tenant tenant) {
        return tenant.waitingRanges < maxWaitingRanges - MAX_SHARE;
    }

    String problem() {
        return trailing.stream().allMatch(this::mayRefill)
                ? ""
                : "A tenant has about " + maxWaitingRanges
                        + " records that wait for a retry or a delay, and gets new ones only as those finish. A larger heap raises this limit.";
    }

    private boolean isFull(Tenant tenant) {

        return tenant.ready.size() >= share() || tenant.waitingRanges >= maxWaitingRanges;
    }

    /** Adds an item to the trail of its tenant. Returns false if the tenant has no trail and room for the item. */
    boolean postpone(ScanResult found, int item) {
        Tenant tenant = found.tenant(item) == ScanResult.NONE ? null : byHash.get(found.tenant(item));
        if (tenant == null || !(tenant.hasRecords() || isFull(tenant))) {
            return false;
        }
        tenant.extend(found.offset(item), found.lastOffset(item));
        trailing.add(tenant);
        changes.put(tenant);
        return true;
    }

    /** Returns the tenant whose turn it is to be rescanned, or null. */
    Trail nextStarving() {
        return Trail.takeTurn(starving);
    }

    boolean hasStarving() {
        return !starving.isEmpty();
    }

    /** Admits the records of every tenant whose trail starts within the rescanned offsets. */
    void onRescan(ScanResult found, Admission admission) {
        for (int i = 0; i < found.size() && !trailing.isEmpty(); i++) {
            Tenant tenant = byHash.get(found.tenant(i));
            if (tenant != null && tenant.expects(found, i) && !found.isUnorderedDelay(i)) {
                tenant.position = Math.max(tenant.position, found.offset(i));
                long last = Math.min(tenant.last, found.lastOffset(i));
                tenant.full = isFull(tenant) || !admission.admit(i, tenant.position, last);
                if (!tenant.full) {
                    tenant.records = Math.max(0, tenant.records - (last - tenant.position + 1));
                    tenant.position = last + 1;
                }
            }
        }
        for (Iterator<Tenant> each = trailing.iterator(); each.hasNext(); ) {
            Tenant tenant = each.next();
            if (tenant.endRescan(found)) {
                tenant.from = tenant.position;
                onLost.accept(tenant.takeMissing());
                tenant.store(changes);
                if (!tenant.hasRecords()) {
                    each.remove();
                }
                update(tenant);
                if (isFull(tenant)) {
                    starving.remove(tenant);
                }
            }
        }
    }

    long readyRecords() {
        return readyRecords;
    }

    int readyTenants() {
        return rotation.size() + arrivals.size();
    }

    Collection<Tenant> trailing() {
        return trailing;
    }

    long heapBytes() {
        return (long) TENANT_BYTES * byHash.size();
    }
}
