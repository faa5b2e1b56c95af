package io.braid.broker.metrics;

import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.group.service.GroupEvents;
import io.braid.broker.group.service.GroupStats;
import io.braid.broker.group.store.OffsetStorage;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** Metrics for consumer groups: event counters, and gauges from periodic {@link GroupStats}. Thread-safe. */
public final class GroupMetrics implements GroupEvents {

    private final Timer commits;
    private final Counter offsets;
    private final Counter rebalances;
    private final Timer loads;
    private final Meters.Series groups;
    private final Meters.Series lags;
    private final Meters.Series incomplete;
    private volatile CoordinatorMemory memory = new CoordinatorMemory(0, 0, false);
    private volatile Optional<OffsetStorage> storage = Optional.empty();

    GroupMetrics(Meters meters) {
        commits = meters.timer(Metric.GROUP_COMMIT_SECONDS);
        offsets = meters.counter(Metric.GROUP_OFFSETS);
        rebalances = meters.counter(Metric.GROUP_REBALANCES);
        loads = meters.timer(Metric.GROUP_LOAD_SECONDS);
        groups = meters.series(Metric.GROUPS);
        lags = meters.series(Metric.GROUP_LAG);
        incomplete = meters.series(Metric.GROUP_LAG_INCOMPLETE);
        meters.gauge(Metric.COORDINATOR_STATE, () -> memory.usedBytes());
        meters.gauge(Metric.COORDINATOR_BUDGET, () -> memory.budgetBytes());
        meters.gauge(Metric.COORDINATOR_UNLOADED, () -> memory.unloadedPartitions());
        meters.gauge(Metric.GROUPS_OVERSIZED, () -> memory.oversizedGroups());
        meters.counter(Metric.COORDINATOR_REJECTIONS, () -> (double)
                (memory.rejections() + storage.map(OffsetStorage::rejections).orElse(0L)));
        meters.gauge(
                Metric.OFFSETS_DISK, () -> storage.map(OffsetStorage::diskBytes).orElse(0L));
        meters.gauge(
                Metric.OFFSETS_DISK_LIMIT,
                () -> storage.map(of -> of.limits().maxDiskBytes()).orElse(0L));
    }

    /** Reports the memory and disk use of the node's group and transaction coordinators from now on. */
    public void watch(CoordinatorMemory coordinators, OffsetStorage offsets) {
        storage = Optional.of(offsets);
        memory = coordinators;
    }

    @Override
    public void committed(int count, long nanos) {
        commits.record(nanos, TimeUnit.NANOSECONDS);
        offsets.increment(count);
    }

    @Override
    public void rebalanced(int count) {
        rebalances.increment(count);
    }

    @Override
    public void loaded(long records, long millis) {
        loads.record(millis, TimeUnit.MILLISECONDS);
    }

    /** Replaces the published group counts and lags. */
    public void onCensus(GroupStats census) {
        Map<List<String>, Long> counts = new HashMap<>();
        census.groups().forEach((kind, count) -> counts.put(List.of(kind.type(), kind.state()), count));
        groups.replace(counts);
        Map<List<String>, Integer> unmeasured = new HashMap<>();
        for (String group : new TreeSet<>(census.unmeasured())) {
            unmeasured.merge(List.of(unmeasured.size() < GroupStats.MAX_LAGS ? group : ""), 1, Integer::sum);
        }
        incomplete.replace(unmeasured);
        Map<List<String>, Long> records = new HashMap<>();
        census.lags().forEach(lag -> records.put(List.of(lag.group(), lag.topic()), lag.records()));
        lags.replace(records);
    }
}
