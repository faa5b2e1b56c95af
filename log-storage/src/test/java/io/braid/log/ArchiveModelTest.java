package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.archive.ArchiveDamage;
import io.braid.log.archive.ArchiveStatus;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.StoreOperation;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares three replicas with a model while leaders change, replicas crash or are replaced, and store requests fail.
 * The replicas start without an archive, so their segments and compacted runs differ. Run more seeds with
 * {@code -Darchive.seeds} and {@code -Darchive.first}.
 */
@Tag("release")
class ArchiveModelTest {
    private static final int STEPS = 900;

    @TempDir
    Path root;

    private final long[] incarnations = new long[3];
    private Random random;
    private ArchivedShard shard;
    private ArchivedRecords records;
    private boolean damaged;

    static IntStream seeds() {
        int first = Integer.getInteger("archive.first", 0);
        return IntStream.range(first, first + Integer.getInteger("archive.seeds", 3));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyReplicaReadsWhatWasWritten(int seed) throws IOException {
        run(seed, false);
    }

    /** Each accident leaves another copy of its records, so a loss means that a replica has deleted the last one. */
    @ParameterizedTest
    @MethodSource("seeds")
    void accidentsInTheStoreLoseNothing(int seed) throws IOException {
        run(seed, true);
    }

    private void run(int seed, boolean accidents) throws IOException {
        random = new Random(seed);
        try (ArchivedShard opened = new ArchivedShard(root, 3, seed % 2 == 0, accidents)) {
            shard = opened;
            records = new ArchivedRecords(shard);
            int enabledAt = random.nextInt(STEPS / 2);
            for (int i = 0; i < STEPS; i++) {
                if (i == enabledAt) {
                    shard.enable();
                }
                step(shard.replicas.get(random.nextInt(3)));
                if (accidents && random.nextInt(15) == 0) {
                    damageStore();
                }
            }
            shard.store.applyLateRequests();
            awaitRepairs();
            shard.settle();
            records.checkAll();
            shard.settle(ArchivedShard.ERASE_AFTER_MS);
            shard.settle();
            records.checkAll();

            ArchiveStatus status = shard.leader.status();
            assertThat(status.pendingBytes()).as("%s", status).isZero();
            assertThat(status.deadBytes()).as("%s", status).isZero();
            assertThat(shard.store.keys())
                    .as(
                            "%s",
                            shard.replicas.stream()
                                    .map(one -> one.status().failure() + " " + one.damage())
                                    .toList())
                    .filteredOn(key -> key.endsWith(".segment"))
                    .hasSize(status.objects());
            for (ArchivedShard.Replica replica : shard.replicas) {
                assertThat(replica.status().failure()).isNull();
                assertThat(replica.damage()).isEqualTo(new ArchiveDamage(0, 0, List.of()));
                assertThat(replica.corruptFiles())
                        .noneMatch(file -> file.toString().endsWith(".blocks"));
                assertThat(replica.status().archivedLsn()).isEqualTo(status.archivedLsn());
                assertThat(replica.status().frontierLsn()).isPositive();
            }
        }
    }

    private void step(ArchivedShard.Replica replica) throws IOException {
        shard.nowMs += random.nextInt(100);
        int choice = random.nextInt(200);
        if (choice < 60) {
            change(choice);
            shard.commit();
        } else if (choice < 190) {
            work(choice % 2 == 0 ? shard.leader : replica, choice);
        } else if (choice < 192) {
            shard.elect(replica);
        } else if (choice < 194) {
            replica.kill();
        } else if (choice < 195 && replica != shard.leader) {
            awaitRepairs();
            replica.replace();
        } else if (choice < 197) {
            replica.log().rollActive();
        } else if (!damaged) {
            records.check(replica);
        }
    }

    private void damageStore() throws IOException {
        List<String> keys =
                new ArrayList<>(shard.replicas.get(random.nextInt(3)).objectsAboveFrontier());
        keys.retainAll(shard.store.keys());
        if (random.nextInt(4) == 0) {
            shard.store.delete(shard.store.keys().stream()
                    .filter(key -> key.endsWith(".catalog"))
                    .toList());
        } else if (!keys.isEmpty()) {
            String key = keys.get(random.nextInt(keys.size()));
            if (random.nextBoolean()) {
                shard.store.delete(List.of(key));
            } else {
                shard.store.flip(key, (int) (random.nextDouble() * shard.store.get(key, Integer.MAX_VALUE).length));
            }
        }
        damaged = true;
    }

    private void awaitRepairs() throws IOException {
        for (int round = 0; damaged && round < 2; round++) {
            shard.leader.log().archive().checkNow(true);
            shard.settle();
        }
        damaged = false;
    }

    private void change(int choice) {
        if (choice == 0 && random.nextBoolean()) {
            PartitionKey deleted = partition();
            records.deleteTopic(deleted);
            incarnations[(int) (deleted.idMsb() - ArchivedShard.TIERED)]++;
        } else if (choice < 5) {
            records.deleteOldest(partition(), random.nextDouble());
        } else {
            for (int left = random.nextInt(6); left >= 0; left--) {
                int bytes = random.nextInt(5) == 0 ? -1 : random.nextInt(random.nextInt(20) == 0 ? 40_000 : 1500);
                records.write(partition(), "k" + random.nextInt(8), bytes, random.nextInt(10) == 0);
            }
        }
    }

    /** Returns a partition. Those with high numbers are quiet, so that their links skip segments. */
    private PartitionKey partition() {
        int topic = random.nextInt(3);
        return new PartitionKey(
                ArchivedShard.TIERED + topic, incarnations[topic], Integer.numberOfTrailingZeros(random.nextInt()));
    }

    private void work(ArchivedShard.Replica replica, int choice) throws IOException {
        if (choice < 68) {
            replica.log().archive().policy(ArchivedShard.POLICY);
        }
        Fault fault = random.nextInt(15) == 0
                ? List.of(Fault.DOWN, Fault.LOST_RESPONSE, Fault.LATE).get(random.nextInt(3))
                : Fault.NONE;
        // The cache downloads on other threads, where a fault would outlast this step.
        Thread driver = Thread.currentThread();
        shard.store.inject((operation, key) ->
                operation == StoreOperation.PUT || driver.equals(Thread.currentThread()) ? fault : Fault.NONE);
        for (int left = random.nextInt(6); left >= 0; left--) {
            replica.step();
        }
        if (choice >= 176) {
            replica.compact();
        }
        shard.store.inject(Fault.NONE);
    }
}
