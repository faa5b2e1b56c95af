package io.braid.broker.archive.status;

import io.braid.broker.archive.point.Hold;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.operator.StorageStatus;
import io.braid.broker.operator.StoreChecks;
import io.braid.broker.peer.StorageReport;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Combines the brokers' reports into the cluster's status. A pure function.
 *
 * @param reports by broker id; lacks the brokers that have not responded
 * @param visible whether the caller may see a topic's name
 */
record StorageSummary(String url, ClusterImage image, Map<Integer, StorageReport> reports, Predicate<String> visible) {
    private static final int MAX_LISTED_SHARDS = 10;
    private static final int MAX_LISTED_RANGES = 10;
    private static final long OVERDUE_MS = 3_600_000;

    StorageStatus status(ErasureForecast forecast, long nowMs) {
        List<ShardStorage> replicas = reports.values().stream()
                .flatMap(report -> report.replicas().stream())
                .toList();
        List<ShardStorage> leaders = replicas.stream()
                .filter(one -> image.shard(one.shard())
                        .filter(shard -> shard.leader() == one.broker())
                        .isPresent())
                .sorted(Comparator.comparingInt(ShardStorage::shard))
                .toList();
        long lastBackupMs = reports.values().stream()
                .mapToLong(StorageReport::lastBackupMs)
                .max()
                .orElse(-1);
        List<String> problems = new ArrayList<>();
        checkStore(checks(), problems);
        image.brokers().forEach(broker -> checkBroker(broker.id(), problems));
        checkShards(leaders, replicas, problems);
        long heldUntilMs = reports.values().stream()
                .mapToLong(StorageReport::heldUntilMs)
                .max()
                .orElse(-1);
        if (heldUntilMs == Hold.FOREVER) {
            problems.add("a restore point is held without an end, so its records are never erased; find it with"
                    + " braid backup list, and release it or hold it again with --for");
        }
        return new StorageStatus(
                url,
                leaders,
                leaders.size() == image.shards().size(),
                lastBackupMs,
                forecast.of(leaders, replicas, lastBackupMs, heldUntilMs == Hold.FOREVER ? -1 : heldUntilMs, nowMs),
                problems);
    }

    StoreChecks checks() {
        List<StoreChecks> all =
                reports.values().stream().map(StorageReport::checks).toList();
        return new StoreChecks(
                all.stream().anyMatch(StoreChecks::running),
                all.stream()
                        .map(StoreChecks::conflict)
                        .filter(one -> !one.isEmpty())
                        .findFirst()
                        .orElse(""),
                all.stream().flatMap(one -> one.shards().stream()).toList(),
                all.stream()
                        .flatMap(one -> one.unreadable().stream())
                        .filter(range -> visible.test(range.topic()))
                        .limit(StoreChecks.MAX_RANGES)
                        .toList());
    }

    private static void checkStore(StoreChecks checks, List<String> problems) {
        if (!checks.conflict().isEmpty()) {
            problems.add(checks.conflict());
        }
        add(
                problems,
                checks.shards().stream().filter(one -> one.damagedObjects() > 0).map(StoreChecks.Shard::id),
                "objects are missing or corrupt, and no replica has repaired them yet; put them back,"
                        + " or restore or delete any unreadable records");
        checks.unreadable().stream()
                .limit(MAX_LISTED_RANGES)
                .forEach(range -> problems.add("topic " + range.topic() + " partition " + range.partition()
                        + ": offsets " + range.firstOffset() + " to " + range.lastOffset() + " are unreadable"));
        if (checks.unreadable().size() > MAX_LISTED_RANGES) {
            problems.add("more records are unreadable; braid storage status --unreadable lists up to "
                    + StoreChecks.MAX_RANGES + " ranges");
        }
        add(
                problems,
                checks.shards().stream()
                        .filter(one -> one.strandedObjects() > 0)
                        .map(StoreChecks.Shard::id),
                "the store keeps records that the log has lost through an unclean election or an old or empty disk;"
                        + " restore a backup if you need them, then run braid storage discard");
    }

    private void checkBroker(int id, List<String> problems) {
        StorageReport report = reports.get(id);
        if (report == null) {
            problems.add(
                    "broker " + id
                            + " does not respond, and its disks may hold deleted records; start it, or remove it and wipe its disks");
            return;
        }
        // A shared directory may be mounted at different paths.
        if (!report.url().equals(url)
                && !(url.startsWith("file:") && report.url().startsWith("file:"))) {
            problems.add(
                    "broker " + id + " has remote.storage.url=" + report.url() + "; set the same store on all brokers");
        }
        List<ShardStorage> failing = report.replicas().stream()
                .filter(one -> !one.failure().isEmpty()
                        && !one.failure().equals(report.checks().conflict()))
                .toList();
        if (!failing.isEmpty()) {
            add(
                    problems,
                    failing.stream().map(ShardStorage::shard),
                    "archiving fails on broker " + id + ": " + failing.get(0).failure());
        }
        if (!report.backupFailure().isEmpty()) {
            problems.add("broker " + id + " cannot create or expire restore points: " + report.backupFailure());
        }
    }

    private void checkShards(List<ShardStorage> leaders, List<ShardStorage> replicas, List<String> problems) {
        Set<Integer> led = leaders.stream().map(ShardStorage::shard).collect(Collectors.toSet());
        Map<Integer, Long> reported =
                replicas.stream().collect(Collectors.groupingBy(ShardStorage::shard, Collectors.counting()));
        add(
                problems,
                image.shards().stream().map(ShardImage::id).filter(id -> !led.contains(id)),
                "no leader responds, so the totals are incomplete; run braid health");
        add(
                problems,
                image.shards().stream()
                        .filter(shard -> led.contains(shard.id())
                                && Math.min(shard.isr().size(), reported.get(shard.id()))
                                        < shard.replicas().size())
                        .map(ShardImage::id),
                "no objects are deleted until all replicas are in sync; run braid health");
        add(
                problems,
                leaders.stream().filter(one -> one.overdueMs() > OVERDUE_MS).map(ShardStorage::shard),
                "a rewrite is over an hour late; check the bandwidth to the store");
    }

    private static void add(List<String> problems, Stream<Integer> shards, String problem) {
        List<String> ids = shards.sorted().map(String::valueOf).toList();
        int listed = Math.min(ids.size(), MAX_LISTED_SHARDS);
        if (listed > 0) {
            problems.add((listed == 1 ? "shard " : "shards ") + String.join(", ", ids.subList(0, listed))
                    + (listed < ids.size() ? " and " + (ids.size() - listed) + " more" : "") + ": " + problem);
        }
    }
}
