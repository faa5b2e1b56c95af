package io.braid.simulation.archive;

import io.braid.broker.shard.replica.ShardReplica;
import io.braid.image.placement.ShardImage;
import io.braid.log.SharedLog;
import io.braid.log.archive.ArchivableLog;
import io.braid.log.archive.LogArchive;
import io.braid.log.catalog.Catalog;
import io.braid.log.catalog.CatalogEntry;
import io.braid.log.catalog.OpenArchive;
import io.braid.log.files.LogContext;
import io.braid.log.index.SegmentInfo;
import io.braid.log.merge.CompactionView;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.RemoteObject;
import io.braid.log.remote.ShardKeys;
import io.braid.log.remote.ShardObjects;
import io.braid.log.retention.BatchSelector;
import io.braid.log.retention.RetentionSelector;
import io.braid.log.table.ArchiveMarks;
import io.braid.log.table.PartitionState;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Checks the catalogs, and every deletion of an object or of a local copy. */
final class ArchiveOracle extends Actor implements FaultyStore.Observer {
    private static final String REPLICAS = "the objects of every possible leader exist";
    private static final String CONFIRMED = "all replicas confirm a sweep";
    private static final String COMPLETE = "a catalog holds each live batch once";
    private static final String APPLIED = "an applied catalog stays in the log";
    private static final String LAST_COPY = "the last copy of a record is never deleted";

    private final Bucket bucket;
    private final Map<LogArchive, ArchiveReplica> replicas = new LinkedHashMap<>();

    /** The replicas that have been in sync. One that still replays the log may name deleted objects. */
    private final Set<ArchiveReplica> possibleLeaders = new HashSet<>();

    private final Set<String> uploaded = new HashSet<>();
    private final Map<String, List<String>> keysByCatalog = new HashMap<>();

    /** For each sweeper, the LSN of the last catalog entry when it first left an unneeded object in the store. */
    private final Map<Object, Map<String, Long>> condemnedLsns = new HashMap<>();

    /** The objects that were damaged when a broker first wanted to delete or replace a log, so that its check must find them. */
    private final Map<ArchiveReplica, Set<String>> damagedBefore = new HashMap<>();

    ArchiveOracle(Cluster cluster, Bucket bucket) {
        super(cluster);
        this.bucket = bucket;
        cluster.probes.after("log.archive.LogArchive.poll", (machine, call, result) -> onPolled(machine, call));
        cluster.probes.after("log.archive.Sweeps.start", (machine, call, result) -> onSweepStarted(machine, call));
        cluster.probes.after("log.archive.ReplicaArchive.save", (machine, call, result) -> onSaved(call));
        cluster.probes.count("log.archive.Repairs.onRepaired", "objects repaired");
        cluster.probes.count("log.archive.Rewrites.rewrite", "objects rewritten");
        cluster.probes.around("log.archive.Sweeper.sweep", this::sweep);
        cluster.probes.around("log.merge.ArchiveMerge.keeps", this::keeps);
        cluster.probes.around("log.remote.RemoteObject.keep", this::keepBlocks);
        for (String method : List.of("ShardReplication.mayReplace", "AssignedShards.drop")) {
            cluster.probes.before(
                    "broker.shard." + method,
                    (machine, call, result) -> replicaIn(machine, call)
                            .ifPresent(replica ->
                                    damagedBefore.putIfAbsent(replica, Set.copyOf(bucket.damaged.keySet()))));
        }
        for (String method : List.of("AssignedShards.replaceLog", "AssignedShards.deleteLog")) {
            cluster.probes.before(
                    "broker.shard." + method,
                    (machine, call, result) -> replicaIn(machine, call).ifPresent(this::onLogDeleted));
        }
    }

    /**
     * Returns the caller's open replica of the shard that the first argument of a call names. A broker that has lost the shard
     * while it was down drops that replica before its first poll.
     */
    private static Optional<ArchiveReplica> replicaIn(Machine machine, Probes.Call call) {
        int shard = call.arguments()[0] instanceof ShardImage image ? image.id() : call.argument(Integer.class);
        return Optional.ofNullable(call.field("shards.hosts", Map.class).get(shard))
                .map(host -> Probes.read(host, "log", SharedLog.class).archive())
                .filter(LogArchive::isEnabled)
                .map(archive -> ArchiveReplica.of(machine, archive));
    }

    private void onLogDeleted(ArchiveReplica replica) {
        for (String key : bucket.damaged.keySet()) {
            world.check(
                    !key.endsWith(".segment")
                            || !damagedBefore.getOrDefault(replica, Set.of()).contains(key)
                            || !replica.canRepair(key)
                            || hasIntactRecords(replica, key)
                            || replicasOf(key).stream().anyMatch(other -> !other.equals(replica) && !needs(other, key)),
                    LAST_COPY,
                    () -> replica + " is deleted, although it could repair " + key);
        }
    }

    /** Returns whether only the tail of an object is damaged. Each replica that reads the object has a copy of that tail. */
    private boolean hasIntactRecords(ArchiveReplica replica, String key) {
        OpenArchive open = replica.applied();
        return bucket.has(key)
                && open.catalog().entries().stream()
                        .filter(entry -> key.equals(replica.keys().segment(entry.name()))
                                && open.state().reads(entry))
                        .anyMatch(entry -> Arrays.mismatch(bucket.damaged.get(key), bucket.objects.get(key))
                                >= entry.object().sizeBytes() - entry.object().tailBytes());
    }

    /** Returns the assigned replicas of the shard that owns a key. */
    List<ArchiveReplica> replicasOf(String key) {
        return replicas.values().stream()
                .filter(replica -> key.startsWith(replica.keys().prefix()) && isIn(replica, ShardImage::replicas))
                .toList();
    }

    private boolean isIn(ArchiveReplica replica, Function<ShardImage, List<Integer>> brokers) {
        return Optional.ofNullable(cluster.image())
                .flatMap(image -> image.shard(replica.keys().shard()))
                .filter(shard -> brokers.apply(shard).contains(replica.machine().id))
                .isPresent();
    }

    /** Returns the keys of a catalog and its segments. */
    List<String> keysOf(ShardKeys keys, ObjectName catalog) {
        return keysByCatalog.getOrDefault(keys.catalog(catalog), List.of());
    }

    private void onPolled(Machine machine, Probes.Call call) {
        LogArchive archive = (LogArchive) call.self();
        if (!replicas.containsKey(archive) && archive.isEnabled()) {
            ArchiveReplica replica = ArchiveReplica.of(machine, archive);
            replicas.values()
                    .removeIf(old -> old.machine() == machine && old.keys().equals(replica.keys()));
            replicas.put(archive, replica);
        }
    }

    private void onSweepStarted(Machine machine, Probes.Call call) {
        world.check(
                call.field("leader.this$0.replica", ShardReplica.class).allInSync(),
                CONFIRMED,
                () -> machine + " sweeps while a replica is out of sync");
        possibleLeaders.removeIf(replica -> !isIn(replica, ShardImage::replicas));
        for (ArchiveReplica replica : replicas.values()) {
            if (replica.mark().isPresent() && replica.archive().isCurrent() && isIn(replica, ShardImage::isr)) {
                possibleLeaders.add(replica);
            }
            // Only an unclean election after a power loss reaches this limit, which is too rare to wait for.
            long lsn = replica.applied().state().catalogLsn();
            world.check(
                    replica.archive().appliedLsn() > lsn,
                    APPLIED,
                    () -> replica + " permits truncating the entry at LSN " + lsn);
        }
    }

    /** Requires a committed catalog entry between the sweep that condemns an object and the one that deletes it. */
    private Object sweep(Probes.Call call) throws Throwable {
        ShardKeys keys = call.field("keys", ShardKeys.class);
        ArchivableLog log = Probes.read(call.arguments()[2], "replica.log", ArchivableLog.class);
        long lsn = log.marks().catalog().map(ArchiveMarks.CatalogMark::lsn).orElse(Long.MAX_VALUE);
        Map<String, Long> condemned = condemnedLsns.computeIfAbsent(call.self(), sweeper -> new HashMap<>());
        Set<?> doomed = call.field("condemned", Set.class);
        world.check(
                doomed.stream().allMatch(key -> condemned.get(key) != lsn),
                CONFIRMED,
                () -> "shard " + keys.shard() + " may delete " + doomed + " without a new catalog entry after LSN "
                        + lsn);
        call.proceed();
        for (Object key : call.field("condemned", Set.class)) {
            condemned.putIfAbsent((String) key, lsn);
        }
        return null;
    }

    private Object keeps(Probes.Call call) throws Throwable {
        boolean kept = (Boolean) call.proceed();
        BatchSelector.Candidate batch = call.argument(BatchSelector.Candidate.class);
        PartitionState state =
                kept ? null : call.field("live", RetentionSelector.class).state();
        if (state != null && batch.at().lastOffset() >= state.logStartOffset()) {
            long compactedEnd = call.field("view", CompactionView.class)
                    .segments()
                    .compacted()
                    .cursor()
                    .endOffset(batch.key());
            world.check(
                    batch.at().lastOffset() < compactedEnd
                            || batch.lsn()
                                    < call.field("info", SegmentInfo.class).firstLsn(),
                    COMPLETE,
                    () -> "an upload omits " + batch.at() + ", but the log starts at " + state.logStartOffset());
        }
        return kept;
    }

    private void onSaved(Probes.Call call) {
        OpenArchive before = call.field("open", OpenArchive.class);
        OpenArchive next = call.argument(OpenArchive.class);
        ShardKeys keys = call.field("context", LogContext.class).objects().keys();
        for (CatalogEntry entry : next.catalog().entries()) {
            if (before.has(entry) && !before.state().reads(entry) && !ArchiveReplica.hasCopy(next, entry)) {
                onCopyDeleted(keys.segment(entry.name()));
            }
        }
    }

    private Object keepBlocks(Probes.Call call) throws Throwable {
        RemoteObject object = (RemoteObject) call.self();
        BitSet dropped = object.keptBlocks();
        dropped.andNot(call.argument(BitSet.class));
        if (!dropped.isEmpty()) {
            onCopyDeleted(Probes.read(object, "shard", ShardObjects.class)
                    .keys()
                    .segment(object.stored().name()));
        }
        return call.proceed();
    }

    private void onCopyDeleted(String key) {
        world.tally.count("local copies deleted");
        world.check(
                !bucket.hasLost(key),
                LAST_COPY,
                () -> cluster.caller().orElseThrow() + " deletes its copy of the lost object " + key);
    }

    @Override
    public void onPut(String key, byte[] bytes) {
        uploaded.add(key);
        if (!key.endsWith(".catalog")) {
            return;
        }
        Catalog catalog = Catalog.parse(bytes).orElseThrow();
        List<String> keys = new ArrayList<>(List.of(key));
        catalog.entries()
                .forEach(entry -> keys.add(key.substring(0, key.lastIndexOf('/') + 1) + entry.name() + ".segment"));
        keysByCatalog.put(key, keys);
        keys.forEach(named -> world.check(
                uploaded.contains(named), REPLICAS, () -> key + " names " + named + ", which was never stored"));
        long endLsn = 0;
        for (CatalogEntry entry : catalog.inLogOrder()) {
            world.check(
                    entry.info().firstLsn() >= endLsn,
                    COMPLETE,
                    () -> entry.name() + " overlaps its predecessor in " + key);
            endLsn = entry.info().endLsn();
        }
    }

    @Override
    public void onDeleted(String key) {
        if (key.endsWith(".segment")) {
            world.tally.count("objects swept");
        }
        for (ArchiveReplica replica : replicasOf(key)) {
            world.check(
                    !possibleLeaders.contains(replica) || !needs(replica, key),
                    REPLICAS,
                    () -> replica + " needs the deleted object " + key);
        }
    }

    boolean needs(ArchiveReplica replica, String key) {
        return replica.mark()
                .filter(mark -> keysOf(replica.keys(), mark.name()).contains(key))
                .isPresent();
    }

    /** Returns the objects of existing shards that no replica and no pin needs. */
    List<String> orphans() {
        Set<String> needed = new HashSet<>();
        for (String pin : bucket.keysWith("/pins/")) {
            needed.addAll(keysByCatalog.getOrDefault(pin.replaceFirst("pins/.*/", "") + ".catalog", List.of()));
        }
        return bucket.keysWith("/shards/").stream()
                .filter(key -> !needed.contains(key))
                .filter(key -> {
                    List<ArchiveReplica> owners = replicasOf(key);
                    // Objects from before the archive's first epoch are left for an operator.
                    return !owners.isEmpty()
                            && owners.stream()
                                    .allMatch(replica -> !needs(replica, key)
                                            && replica.keys()
                                                    .objectOf(key)
                                                    .filter(name -> name.epoch()
                                                            >= replica.applied()
                                                                    .catalog()
                                                                    .firstEpoch())
                                                    .isPresent());
                })
                .toList();
    }
}
