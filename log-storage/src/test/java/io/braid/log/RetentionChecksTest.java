package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import io.braid.log.disk.RangeReader;
import io.braid.log.disk.SegmentStore;
import io.braid.log.entry.EntryBatch;
import io.braid.log.retention.LogStartAdvance;
import io.braid.log.retention.Retention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.retention.RetentionScan;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that retention follows only what has changed, and still deletes exactly what the rule allows. */
@Tag("integration")
class RetentionChecksTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long LARGE = 1 << 30;
    private static final long PRODUCER = 5;

    @TempDir
    Path temp;

    private final Settings settings = new Settings();
    private LogFixture log;
    private int leaderEpoch;
    private long bytesRead;

    /** Topic t has the id (t, 1). */
    private static final class Settings implements RetentionPolicy {
        private final Map<Long, Retention> topics = new HashMap<>();
        private final List<Uuid> changes = new ArrayList<>();

        void set(long topic, Retention retention) {
            if (topics.put(topic, retention) != null) {
                changes.add(new Uuid(topic, 1));
            }
        }

        @Override
        public Retention of(Uuid topic) {
            return topics.getOrDefault(topic.getMostSignificantBits(), Retention.UNKNOWN);
        }

        @Override
        public long version() {
            return changes.size();
        }

        @Override
        public Optional<Set<Uuid>> changedSince(long version) {
            return Optional.of(new HashSet<>(changes.subList((int) version, changes.size())));
        }
    }

    /** A partition with one record per batch, and the rule applied to all of its batches. */
    private static final class Model {
        private final long topic;
        private final int partition;
        private final List<Long> timestamps = new ArrayList<>();
        private final List<Integer> sizes = new ArrayList<>();
        private int start;
        private int openFrom = -1;

        Model(long topic, int partition) {
            this.topic = topic;
            this.partition = partition;
        }

        void retain(Retention retention, long nowMs) {
            int end = timestamps.size();
            int first = start;
            if (retention.bytes() >= 0) {
                long bytes = sizes.subList(first, end).stream()
                        .mapToLong(size -> size)
                        .sum();
                while (first < end && bytes - sizes.get(first) >= retention.bytes()) {
                    bytes -= sizes.get(first++);
                }
            }
            if (retention.ms() >= 0) {
                int retained = firstNotOlder(first, nowMs - retention.ms());
                boolean alone = retained == end || retention.segmentBytes() == 0;
                first = alone ? retained : firstNotOlder(first, timestamps.get(retained) - retention.segmentMs());
            }
            start = Math.max(start, openFrom < 0 ? first : Math.min(first, openFrom));
        }

        private int firstNotOlder(int from, long cutoffMs) {
            int offset = from;
            while (offset < timestamps.size() && timestamps.get(offset) < cutoffMs) {
                offset++;
            }
            return offset;
        }
    }

    @AfterEach
    void close() {
        assertThat(log.events.failures).isEmpty();
        log.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void checksDeleteExactlyWhatTheRuleAllows(int seed) throws IOException {
        Random random = new Random(seed);
        open(LogFixture.SMALL.withCheckpointMinBytes(1));
        List<Model> models = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            models.add(new Model(i % 6 - 2, i / 6));
        }
        for (int step = 0; step < 150; step++) {
            if (step < 6 || random.nextInt(12) == 0) {
                settings.set(step < 6 ? step - 2 : random.nextInt(6) - 2, randomSettings(random));
            }
            for (int i = random.nextInt(3) * random.nextInt(25); i > 0; i--) {
                change(models.get(random.nextInt(models.size())), random);
            }
            log.nowMs += random.nextLong(10 * MINUTE_MS);
            if (random.nextInt(5) == 0) {
                log.log.rollActive();
            }
            if (random.nextInt(3) == 0) {
                maintain();
            }
            if (random.nextInt(70) == 0) {
                log.reopen();
            } else if (random.nextInt(40) == 0) {
                leaderEpoch++;
            } else if (random.nextInt(10) == 0) {
                RetentionScan abandoned = log.log.retentionChecks().scan(leaderEpoch);
                LogFixture.advances(abandoned, settings, log.nowMs);
                abandoned.finish(false);
            }

            check();

            for (Model model : models) {
                model.retain(settings.of(new Uuid(model.topic, 1)), log.nowMs);
                assertThat(log.log.partitions().logStartOffset(row(model)))
                        .as("step %d, topic %d, partition %d", step, model.topic, model.partition)
                        .isEqualTo(model.start);
            }
        }
        assertThat(log.events.rewritten).isNotEmpty();
    }

    private static Retention randomSettings(Random random) {
        long ms = random.nextLong(4 * HOUR_MS);
        return switch (random.nextInt(6)) {
            case 0 -> Retention.UNLIMITED;
            case 1 -> new Retention(random.nextBoolean() ? -1 : ms, 1 + random.nextInt(3000));
            case 2 -> new Retention(ms, -1, 1000 * HOUR_MS, LARGE);
            default -> new Retention(ms, -1, random.nextLong(2 * HOUR_MS), LARGE);
        };
    }

    private void change(Model model, Random random) {
        int end = model.timestamps.size();
        long skewMs = random.nextInt(4) == 0 ? random.nextLong(-6 * HOUR_MS, HOUR_MS) : 0;
        int choice = random.nextInt(20);
        if (model.openFrom >= 0 && choice < 10) {
            model.openFrom = -1;
            append(model, EndOfTransaction.of(PRODUCER, (short) 0, random.nextBoolean(), 0, log.nowMs));
        } else if (model.openFrom < 0 && choice == 0) {
            model.openFrom = end;
            append(
                    model,
                    Batches.idempotent(0, 0, PRODUCER, (short) 0, 0, true, Batches.record(log.nowMs + skewMs, "t")));
        } else if (model.openFrom < 0 && choice == 1 && model.start < end) {
            EntryBatch entries = new EntryBatch();
            entries.addLogStart(model.topic, 1, model.partition, 0, ++model.start);
            log.append(entries);
            log.log.retentionChecks().revisit(new Uuid(model.topic, 1), model.partition);
        } else {
            append(model, Batches.of(0, 0, Batches.record(log.nowMs + skewMs, "x".repeat(random.nextInt(1500)))));
        }
    }

    @Test
    void checksReadNothingUntilSomethingExpires() throws IOException {
        open(LogFixture.SMALL.withSegmentBytes(4 << 20, 4 << 20));
        settings.set(1, new Retention(HOUR_MS, -1));
        settings.set(2, new Retention(100 * HOUR_MS, -1));
        fill(1, 10);
        fill(2, 12_000);
        log.reopen();
        maintain();
        check();

        bytesRead = 0;
        log.nowMs += HOUR_MS;
        assertThat(check()).isZero();
        maintain();
        assertThat(bytesRead).isZero();

        log.nowMs += 1;
        assertThat(check()).isEqualTo(10);

        bytesRead = 0;
        log.nowMs += HOUR_MS;
        settings.set(3, Retention.UNLIMITED);
        assertThat(check()).isZero();
        assertThat(bytesRead).isZero();

        settings.set(2, new Retention(HOUR_MS, -1));
        assertThat(check()).isEqualTo(12_000);
    }

    @Test
    void largeSegmentIsMergedOnceASampleShowsItMostlyDead() throws IOException {
        open(LogFixture.SMALL.withSegmentBytes(4 << 20, 4 << 20).withCheckpointMinBytes(1));
        settings.set(1, new Retention(HOUR_MS, -1));
        settings.set(2, Retention.UNLIMITED);
        fill(1, 4000);
        fill(2, 1000);
        log.reopen();
        log.nowMs += 2 * HOUR_MS;

        check();
        maintain();

        assertThat(log.events.rewritten).hasSize(1);
        assertThat(log.log.sizeBytes()).isLessThan(400_000);
    }

    @Test
    void deadBatchThatSamplesMissIsRemovedAfterTheMaximumAge() throws IOException {
        open(LogFixture.SMALL.withSegmentBytes(4 << 20, 4 << 20).withCheckpointMinBytes(1));
        fill(2, 5000);
        log.reopen();
        EntryBatch entries = new EntryBatch();
        entries.addLogStart(2, 1, 0, 0, 1);
        log.append(entries);

        for (int hour = 0; hour <= 7 * 24; hour += 4) {
            assertThat(log.events.rewritten).isEmpty();
            maintain();
            log.nowMs += 4 * HOUR_MS;
        }

        assertThat(log.events.rewritten).hasSize(1);
    }

    @Test
    void segmentThatIsAboutToExpireIsDeletedWithoutACopy() throws IOException {
        open(LogFixture.SMALL.withCheckpointMinBytes(1));
        settings.set(1, new Retention(HOUR_MS, -1));
        fill(1, 500);
        log.nowMs += MINUTE_MS / 2;
        append(new Model(1, 0), Batches.of(0, 0, Batches.record(log.nowMs, "later")));
        log.log.rollActive();
        maintain();
        log.nowMs += HOUR_MS - 1;

        for (int i = 0; i < 4; i++, log.nowMs += MINUTE_MS / 2) {
            check();
            maintain();
        }

        assertThat(log.events.deleted).contains(0L);
        assertThat(log.events.rewritten).isEmpty();
    }

    @Test
    void segmentWhoseDataDiesDuringItsMergeIsDeleted() throws IOException {
        open(LogFixture.SMALL.withSegmentBytes(4 << 20, 4 << 20).withCheckpointMinBytes(1));
        settings.set(1, new Retention(HOUR_MS, -1));
        settings.set(2, new Retention(3 * HOUR_MS, -1));
        fill(1, 500);
        fill(2, 100);
        log.reopen();
        log.nowMs += 2 * HOUR_MS;
        check();
        log.log.onCommitted(log.log.nextLsn());
        log.log.rewriteBelow(log.log.nextLsn());
        Optional<Runnable> copy = Optional.empty();
        for (int i = 0;
                i < 100 && !(copy.isPresent() && log.log.segments().all().get(0).isMerging());
                i++) {
            copy.ifPresent(Runnable::run);
            log.nowMs += 1000;
            copy = log.log.pollMaintenance(log.nowMs);
        }
        log.nowMs += 2 * HOUR_MS;
        check();
        maintain();

        copy.orElseThrow().run();
        maintain();

        assertThat(log.events.rewritten).hasSize(1);
        assertThat(log.events.deleted).contains(0L);
    }

    private void open(LogConfig config) {
        log = new LogFixture(temp, config);
        log.nowMs = System.currentTimeMillis();
        log.store = this::countingReader;
    }

    private RangeReader countingReader(Path file) throws IOException {
        RangeReader reader = SegmentStore.LOCAL.open(file);
        return new RangeReader() {
            @Override
            public long size() throws IOException {
                return reader.size();
            }

            @Override
            public boolean read(ByteBuffer target, long position) throws IOException {
                bytesRead += target.remaining();
                return reader.read(target, position);
            }

            @Override
            public void close() throws IOException {
                reader.close();
            }
        };
    }

    /** Runs a check as a leader does, and returns the number of log start offsets that it appended. */
    private int check() throws IOException {
        RetentionScan scan = log.log.retentionChecks().scan(leaderEpoch);
        int advances = 0;
        RetentionScan.Slice slice;
        do {
            slice = scan.next(settings, log.nowMs);
            assertThat(slice.advances()).hasSizeLessThanOrEqualTo(RetentionScan.MAX_ADVANCES);
            if (!slice.advances().isEmpty()) {
                EntryBatch entries = new EntryBatch();
                LogStartAdvance.addTo(entries, slice.advances(), 0, true);
                log.append(entries);
                advances += slice.advances().size();
            }
        } while (!slice.last());
        scan.finish(true);
        return advances;
    }

    private void maintain() {
        log.log.onCommitted(log.log.nextLsn());
        log.log.rewriteBelow(log.log.nextLsn());
        log.maintain();
    }

    private int row(Model model) {
        return log.log.partitions().findOrAdd(model.topic, 1, model.partition);
    }

    private void append(Model model, ByteBuffer batch) {
        model.timestamps.add(BatchHeader.maxTimestamp(batch, 0));
        model.sizes.add(batch.remaining());
        BatchHeader.setBaseOffset(batch, 0, log.log.partitions().nextOffset(row(model)));
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row(model), 0, batch);
        log.append(entries);
    }

    /** Appends the first record to each partition of a topic. */
    private void fill(long topic, int partitions) {
        ByteBuffer batch = Batches.of(0, 0, Batches.record(log.nowMs, "x".repeat(100)));
        EntryBatch entries = new EntryBatch();
        for (int partition = 0; partition < partitions; partition++) {
            entries.addBatch(log.log.partitions().findOrAdd(topic, 1, partition), 0, batch);
        }
        log.append(entries);
    }
}
