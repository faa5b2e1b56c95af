package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.RewriteConfig;
import io.braid.log.entry.EntryBatch;
import io.braid.log.entry.EntryRun;
import io.braid.log.read.EntryReader;
import io.braid.log.read.LogOrderReader;
import io.braid.log.read.SortedWindows;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that committed records keep their log-wide offsets on every replica across leader changes, truncations,
 * merges, restarts and the switch to one LSN per record.
 */
@Tag("integration")
class OrderOnReplicasTest {
    private static final int PARTITIONS = 6;
    private static final int STEPS = 120;
    private static final RewriteConfig AT_ONCE = new RewriteConfig(1, 1L << 40, 0.4, 1L << 40, 1, 4, 1);

    /** A batch of the leader's log. */
    private record Appended(long lsn, long offset, int partition, long baseOffset, int records) {
        boolean isSameAs(Appended other) {
            return offset == other.offset
                    && partition == other.partition
                    && baseOffset == other.baseOffset
                    && records == other.records;
        }
    }

    @TempDir
    Path temp;

    private final LogFixture[] replicas = new LogFixture[2];
    private final long[] logStarts = new long[PARTITIONS];
    /** All batches of the leader. Those below {@link #committed} are permanent. */
    private final List<Appended> log = new ArrayList<>();

    private Random random;
    private SortedWindows windows;
    private int leader;
    private int epoch;
    private long committed;

    private LogFixture leader() {
        return replicas[leader];
    }

    private LogFixture follower() {
        return replicas[1 - leader];
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void committedOffsetsNeverChange(int seed) throws IOException {
        random = new Random(seed);
        windows = new SortedWindows(2 + random.nextInt(100), random.nextInt(20_000));
        for (int i = 0; i < replicas.length; i++) {
            replicas[i] = new LogFixture(
                    temp.resolve("replica-" + i),
                    LogFixture.SMALL.withCheckpointMinBytes(64 << 10).withRewrite(AT_ONCE));
            replicas[i].log.onCommitted(0);
        }
        int countsFrom = random.nextInt(STEPS);
        for (int step = 0; step < STEPS; step++) {
            if (step == countsFrom) {
                replicas[0].countRecords();
                replicas[1].countRecords();
            }
            switch (random.nextInt(12)) {
                case 0 -> changeLeader();
                case 1 -> moveLogStart();
                case 2 -> merge(replicas[random.nextInt(2)]);
                case 3 -> {
                    LogFixture one = replicas[random.nextInt(2)];
                    one.reopen();
                    one.log.onCommitted(committed);
                }
                case 4, 5, 6, 7 -> replicate(1 + random.nextInt(200_000));
                default -> append();
            }
            if (step % 8 == 7) {
                check(replicas[random.nextInt(2)]);
            }
        }
        replicate(Integer.MAX_VALUE);
        for (LogFixture one : replicas) {
            merge(one);
            check(one);
            one.close();
            assertThat(one.events.failures).isEmpty();
        }
    }

    private void append() {
        for (int i = random.nextInt(30); i >= 0; i--) {
            long lsn = leader().log.nextLsn();
            int partition = random.nextInt(PARTITIONS);
            int records = 1 + random.nextInt(4);
            long baseOffset = leader().log.partitions().nextOffset(leader().row(partition));
            leader().append(partition, epoch, records, 1 + random.nextInt(2_000));
            log.add(new Appended(lsn, leader().log.entries().offsets().of(lsn), partition, baseOffset, records));
        }
    }

    /** Replicates more entries and commits those on both replicas. */
    private void replicate(int maxBytes) throws IOException {
        long wanted = leader().log.nextLsn();
        int left = maxBytes;
        while (left > 0 && follower().log.nextLsn() < wanted) {
            EntryRun run = new EntryReader()
                    .read(leader().log.entries(), follower().log.nextLsn(), Math.min(left, 50_000), LogFixture.ALLOC);
            left -= run.sizeInBytes();
            follower().log.appendReplicated(run.takeBytes(), follower().nowMs);
        }
        committed = Math.max(committed, follower().log.nextLsn());
        for (LogFixture one : replicas) {
            one.log.onCommitted(committed);
        }
    }

    /** Makes the follower the leader. The old leader truncates the entries that only it has. */
    private void changeLeader() throws IOException {
        long end = follower().log.nextLsn();
        log.removeIf(one -> one.lsn() >= end);
        leader().log.truncateTo(end, leader().nowMs);
        leader = 1 - leader;
        EntryBatch start = new EntryBatch();
        start.addEpochStart(++epoch);
        leader().append(start);
    }

    private void moveLogStart() throws IOException {
        replicate(Integer.MAX_VALUE);
        int partition = random.nextInt(PARTITIONS);
        long next = leader().log.partitions().nextOffset(leader().row(partition));
        logStarts[partition] = Math.max(logStarts[partition], next - random.nextInt(40));
        EntryBatch entry = new EntryBatch();
        entry.addLogStart(LogFixture.TOPIC, 1, partition, epoch, logStarts[partition]);
        leader().append(entry);
        replicate(Integer.MAX_VALUE);
    }

    private void merge(LogFixture one) {
        one.log.rewriteBelow(committed);
        for (int i = 0; i < 20; i++) {
            one.nowMs += 60_000;
            one.maintain();
        }
    }

    private void check(LogFixture one) throws IOException {
        List<Appended> wanted =
                log.stream().filter(each -> each.lsn() < committed).toList();
        long from =
                wanted.isEmpty() ? 0 : wanted.get(random.nextInt(wanted.size())).offset();
        List<Appended> found = read(one, from);
        int next = 0;
        for (Appended each : wanted) {
            boolean isNext = next < found.size() && found.get(next).isSameAs(each);
            boolean isLive = each.offset() >= from && each.baseOffset() + each.records() > logStarts[each.partition()];
            assertThat(isNext || !isLive)
                    .as("expected %s but found %s", each, next < found.size() ? found.get(next) : "the end")
                    .isTrue();
            next += isNext ? 1 : 0;
        }
        assertThat(found).as("no other batches").hasSize(next);
    }

    private List<Appended> read(LogFixture one, long from) throws IOException {
        LogOrderReader reader = new LogOrderReader(windows);
        List<Appended> found = new ArrayList<>();
        long end = one.log.entries().offsets().of(committed);
        long at = from;
        while (at < end) {
            int room = found.size() + 1 + random.nextInt(200);
            at = reader.read(one.log.entries(), at, end, 1 + random.nextInt(100_000), (msb, lsb) -> true, batch -> {
                boolean taken = found.size() < room;
                if (taken) {
                    long baseOffset = BatchHeader.baseOffset(batch.bytes(), batch.at());
                    int records = BatchHeader.lastOffsetDelta(batch.bytes(), batch.at()) + 1;
                    found.add(new Appended(-1, batch.offset(), batch.partition(), baseOffset, records));
                }
                return taken;
            });
        }
        return found;
    }
}
