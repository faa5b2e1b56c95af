package io.braid.simulation.run;

import io.braid.broker.transaction.Joined;
import io.braid.image.ClusterImage;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.disk.SimDisk;
import io.braid.simulation.faults.DataFaults;
import io.braid.simulation.kernel.SimProcess;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** The faults that seeds or users have found. When you fix a failing seed, add its shortest form here. */
public final class Scenarios {
    private static final String LAZY_FLUSH = "flush=replicated log.flush.interval.ms=60000";

    public static final List<Scenario> ALL = List.of(
            new Scenario(
                    "remounted-volume",
                    1,
                    "none",
                    LAZY_FLUSH,
                    script -> {
                        script.write();
                        Machine leader = script.leader();
                        script.cluster().machines.forEach(Machine::kill);
                        leader.loseCache(0);
                        script.cluster().machines.forEach(Machine::start);
                    },
                    cluster -> Probes.skip("io.braid.log.SharedLog.unreachedEntries", Optional.empty())),
            new Scenario(
                    "failed-fsync",
                    1,
                    "none",
                    // The fsync must cover several pages, because recovery changes the last one in any case.
                    "flush=replicated log.flush.interval.ms=4000",
                    script -> {
                        script.write();
                        Machine machine = script.leader();
                        machine.disk.strikeAfter(0, SimDisk.Fault.FAIL_FSYNC);
                        script.cluster().world.await("an fsync", machine.disk::hasFailed);
                        machine.restart();
                        script.awaitHealth();
                    },
                    cluster -> Probes.skip("io.braid.log.segment.SegmentFile.rewrite", null)),
            new Scenario(
                    "power-loss-before-recovery-elections",
                    6002,
                    "empty-topics,operators",
                    "flush=group",
                    script -> {
                        script.write();
                        script.cluster().machines.forEach(machine -> machine.host.resetConnections(1));
                        script.cluster().machines.forEach(Machine::losePower);
                        script.cluster().machines.forEach(Machine::start);
                        script.await("recovery elections");
                    },
                    cluster -> Probes.skip("io.braid.broker.shard.replica.LogComparison.isDue", false)),
            new Scenario(
                    "registration-at-full-controllers",
                    1,
                    "none",
                    "",
                    script -> {
                        Machine broker = script.cluster().machine(4);
                        List<Machine> controllers = script.cluster().machines.subList(0, 3);
                        broker.stop();
                        // The first shortage makes each controller release its reserve.
                        for (int round = 0; round < 3; round++) {
                            controllers.forEach(machine -> machine.disk.fill(0));
                            script.pause(1_200);
                        }
                        broker.start();
                        script.pause(2_000);
                        controllers.forEach(machine -> machine.disk.heal());
                    },
                    cluster -> Probes.around(
                            "io.braid.quorum.session.BrokerSession.isPermanentRejection",
                            call -> call.argument(Errors.class) == Errors.KAFKA_STORAGE_ERROR
                                    || (Boolean) call.proceed())),
            new Scenario(
                    "later-epoch-at-an-isolated-leader",
                    1,
                    "none",
                    "",
                    Scenarios::askIsolatedLeaderForLaterEpoch,
                    cluster -> Probes.skip(
                            "io.braid.broker.shard.Shards.confirmLeader", CompletableFuture.completedFuture(true))),
            new Scenario(
                    "leader-without-followers",
                    1,
                    "none",
                    "replica.lag.time.max.ms=10000",
                    script -> cutFollowers(script, true),
                    cluster -> Probes.skip("io.braid.broker.shard.replica.LeaderState.mustHandOver", false)),
            new Scenario(
                    "preferred-leader-behind-a-firewall",
                    1,
                    "none",
                    "replica.lag.time.max.ms=10000 leader.imbalance.check.interval.seconds=1",
                    script -> cutFollowers(script, false),
                    cluster -> Probes.skip("io.braid.quorum.RelayedLinks.hasReport", false)),
            new Scenario(
                    "transactional-write-before-the-state-topic",
                    1,
                    "none",
                    "",
                    Scenarios::writeTransactionWithoutStateTopic,
                    cluster -> Probes.skip(
                            "io.braid.broker.transaction.coordinator.TransactionService.join",
                            CompletableFuture.completedFuture(Joined.failed(Errors.INVALID_PRODUCER_ID_MAPPING)))),
            new Scenario(
                    "entry-beyond-repair",
                    1,
                    "unclean-elections",
                    "log.scrub.interval.ms=5000",
                    script -> destroyEntry(script, 1_000, DataFaults.Loss.FLIPPED_BIT),
                    cluster -> Probes.skip("io.braid.log.damage.LogDamage.isBeyondRepair", false)),
            new Scenario(
                    "segment-beyond-repair",
                    1,
                    "unclean-elections",
                    "",
                    script -> destroyEntry(script, 6_000, DataFaults.Loss.FILE),
                    cluster -> Probes.skip("io.braid.log.LogRepairs.dropMissingFilesAfterClose", false)),
            new Scenario(
                    "segment-and-index-beyond-repair",
                    1,
                    "unclean-elections",
                    "",
                    script -> destroyEntry(script, 6_000, DataFaults.Loss.FILE_AND_INDEX),
                    cluster -> Probes.skip("io.braid.log.damage.LogDamage.takeAcceptance", false)),
            new Scenario(
                    "each-replica-lacks-a-segment",
                    2,
                    "none",
                    "",
                    script -> {
                        script.pause(15_000);
                        new DataFaults(script.cluster()).deleteSegmentOfEachReplica(script.shard());
                    },
                    cluster -> Probes.skip("io.braid.log.LogRepairs.rebuildSegments", Optional.empty())),
            new Scenario(
                    "each-replica-lacks-a-segment-after-a-power-failure",
                    1,
                    "none",
                    "",
                    script -> {
                        // A log merges only below a checkpoint, and these logs will have none.
                        Probes.skip("io.braid.log.merge.Merger.next", Optional.empty());
                        script.pause(15_000);
                        new DataFaults(script.cluster()).loseUncoveredSegmentOfEachReplica(script.shard());
                    },
                    cluster -> Probes.skip("io.braid.log.LogRepairs.rebuildGap", Optional.empty())),
            new Scenario(
                    "copy-from-a-mount-point",
                    1,
                    "none",
                    "",
                    script -> {
                        script.write();
                        new DataFaults(script.cluster()).copyFromMountPoint(script.shard());
                    },
                    cluster -> Probes.skip("io.braid.simulation.faults.DataFaults.takeCorruptSegments", Map.of())),
            new Scenario(
                    "last-in-sync-replica-loses-its-directory",
                    1,
                    "none",
                    "",
                    script -> {
                        script.write();
                        new DataFaults(script.cluster()).deleteLastInSyncReplica(script.shard());
                    },
                    cluster -> {
                        Probes.skip("io.braid.log.SharedLog.missingEntries", Optional.empty());
                        Probes.skip("io.braid.log.SharedLog.unreachedEntries", Optional.empty());
                        Probes.skip("io.braid.log.SharedLog.lacksCommittedEntries", false);
                    }),
            new Scenario(
                    "every-volume-is-mounted-late",
                    1,
                    "none",
                    "",
                    script -> {
                        script.write();
                        new DataFaults(script.cluster()).mountAllLate(script.shard());
                    },
                    cluster -> Probes.skip("io.braid.broker.shard.AssignedShards.lacksDirectoryOf", false)),
            new Scenario(
                    "dead-leader",
                    1,
                    "none",
                    "",
                    script -> {
                        script.pause(10_000);
                        Machine leader = script.leader();
                        leader.host.powerOff();
                        leader.kill();
                        script.pause(8_000);
                        leader.start();
                    },
                    cluster -> cluster.set("broker.session.timeout.ms=20000")),
            new Scenario(
                    "volume-returns-after-an-erasure",
                    2,
                    "erasure",
                    "",
                    script -> {
                        script.pause(3_000);
                        // A follower that is behind rewritten entries would copy the leader's log in any case.
                        script.cluster().world.stopWriting();
                        script.pause(1_000);
                        Machine machine = script.leader();
                        machine.stop();
                        SimProcess.Task mount = new DataFaults(script.cluster())
                                .unmount(machine, script.cluster().world.random("volume"));
                        script.awaitHealth();
                        script.repeatUntil("erasures completed", "erase keys");
                        script.cluster()
                                .world
                                .await(
                                        "all receipts",
                                        () -> script.cluster()
                                                .image()
                                                .erasures()
                                                .pending()
                                                .isEmpty());
                        mount.run();
                    },
                    cluster -> Probes.skip("io.braid.broker.shard.directory.MissedErasures.contains", false)),
            new Scenario(
                    "read-by-key-from-a-replaced-leader",
                    30,
                    "keys",
                    "",
                    script -> script.repeatUntil(
                            "key reads from isolated leaders: NOT_LEADER_OR_FOLLOWER", "read from an isolated leader"),
                    cluster -> Probes.skip(
                            "io.braid.broker.keyread.LeaderProof.confirm", CompletableFuture.completedFuture(true))));

    private Scenarios() {}

    private static void destroyEntry(Script script, long afterMs, DataFaults.Loss loss) throws Exception {
        script.pause(afterMs);
        ClusterImage image = script.cluster().image();
        new DataFaults(script.cluster())
                .destroyEntry(image.shardOf(image.topic("lossy").orElseThrow(), 0), loss);
    }

    /** A consumer that has read from a later leader validates its position after it has received outdated metadata. */
    private static void askIsolatedLeaderForLaterEpoch(Script script) throws Exception {
        script.write();
        Cluster cluster = script.cluster();
        Machine leader = script.leader();
        Runnable reconnect = cluster.world.network.cut((from, to) -> to == leader.host && cluster.has(from));
        var request = new OffsetForLeaderEpochRequestData();
        request.topics()
                .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic("app.main")
                        .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition()
                                .setLeaderEpoch(script.shard().leaderEpoch() + 1))));
        var response = new Requests()
                .send(leader, request, OffsetForLeaderEpochResponseData.class)
                .orElseThrow();
        cluster.world.check(
                response.topics().find("app.main").partitions().get(0).errorCode() != Errors.NONE.code(),
                "a replaced leader resets no position",
                response::toString);
        reconnect.run();
    }

    /** A broker whose metadata lacks the transaction state topic receives the first batch of a transaction. */
    private static void writeTransactionWithoutStateTopic(Script script) throws Exception {
        script.write();
        var batch = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 1_000_000, (short) 0, 0, new SimpleRecord(new byte[1]));
        var request = Requests.produce(script.topic(), 0, batch, 3_000).setTransactionalId("first");
        var response = (ProduceResponseData)
                new Requests().send(script.leader(), 9092, request, (short) 12).orElseThrow();
        short error = Requests.resultOf(response).errorCode();
        script.cluster()
                .world
                .check(
                        Errors.forCode(error).exception() instanceof RetriableException,
                        "a transaction fails only for a cause",
                        response::toString);
    }

    /** Returns a scenario by name, or throws IllegalArgumentException. */
    public static Scenario named(String name) {
        return ALL.stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "unknown scenario '" + name + "'; use --scenario list to see the names"));
    }

    /** The leader must be replaced once, although it may rejoin the ISR through its own connections. */
    private static void cutFollowers(Script script, boolean bothDirections) throws Exception {
        script.write();
        script.awaitHealth();
        int epoch = script.shard().leaderEpoch();
        Runnable repair = script.cluster().cutReplication(script.leader(), bothDirections);
        for (long pauseMs : new long[] {4_500, 7_000}) {
            script.pause(pauseMs);
            script.cluster()
                    .world
                    .check(
                            script.shard().leaderEpoch() == epoch + 1,
                            "a leader without followers is replaced once",
                            () -> script.shard() + " was in epoch " + epoch + " before the cut");
        }
        script.write();
        repair.run();
    }
}
