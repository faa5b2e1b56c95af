package io.braid.log.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.config.RewriteConfig;
import io.braid.log.files.DirectoryState;
import io.braid.log.files.LogContext;
import io.braid.log.files.LogFiles;
import io.braid.log.retention.ReclaimSignal;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.state.StateBudget;
import io.braid.log.table.LogTables;
import io.braid.log.table.TableSnapshot;
import io.braid.log.write.NativeDriver;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a log takes the snapshot for a scan, which costs as much memory as its tables. */
class MergerTest {
    private static final int OTHER_SHARD = 2;

    private final MergeBudget budget = new MergeBudget(RewriteConfig.defaults());
    private final ReclaimSignal reclaim = new ReclaimSignal();
    private final FakeLog log = new FakeLog();
    private Merger merger;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        DirectoryState state = new DirectoryState(
                directory, LogConfig.defaults(), LogListener.NONE, NodeRuntime.SYSTEM, new NativeDriver());
        LogContext context = new LogContext(1, new LogFiles(directory), LogListener.NONE, state);
        merger = new Merger(context, budget, null, reclaim, new LiveManifest(context), log);
        merger.start();
    }

    private Optional<Runnable> poll(long nowMs) {
        reclaim.tick(nowMs, 0);
        return merger.next(nowMs, 0);
    }

    @Test
    void logThatWaitsForThePermitHoldsNoSnapshot() {
        budget.enter(OTHER_SHARD);
        assertThat(poll(0)).isEmpty();
        assertThat(log.snapshots).isZero();

        budget.leave(OTHER_SHARD);
        assertThat(merger.next(1, 0)).as("the scan, without a new turn").isPresent();
        assertThat(log.snapshots).isOne();
    }

    @Test
    void stalledCommitDoesNotBlockOtherLogs() {
        log.committedLsn = 0;
        assertThat(poll(0)).isEmpty();
        assertThat(budget.enter(OTHER_SHARD)).isFalse();
        assertThat(poll(1_000)).isEmpty();
        assertThat(budget.enter(OTHER_SHARD)).isTrue();

        log.committedLsn = log.nextLsn();
        assertThat(poll(1_001)).isEmpty();
        budget.leave(OTHER_SHARD);
        assertThat(poll(1_002)).isPresent();
        assertThat(log.snapshots).as("the first was dropped instead of waiting").isEqualTo(2);
    }

    /** Such a scan would later skip the segments of the first merge, and plan a merge across them. */
    @Test
    void noScanStartsWhileAResultIsUnapplied() {
        poll(0).orElseThrow().run();
        reclaim.raise();
        assertThat(poll(100_000)).isEmpty();
        assertThat(log.snapshots).isOne();
    }

    private static final class FakeLog implements MergeableLog {
        private final LogTables tables = new LogTables(new StateBudget(0), 0);
        long committedLsn = nextLsn();
        int snapshots;

        @Override
        public TableSnapshot snapshot() {
            snapshots++;
            return tables.snapshot();
        }

        @Override
        public SegmentSet segments() {
            return new SegmentSet();
        }

        @Override
        public Optional<Segment> active() {
            return Optional.empty();
        }

        @Override
        public long nextLsn() {
            return 10;
        }

        @Override
        public long committedLsn() {
            return committedLsn;
        }

        @Override
        public boolean hasArchive() {
            return false;
        }

        @Override
        public int logTag() {
            return 0;
        }

        @Override
        public void rollActive() {}

        @Override
        public void replace(List<Segment> old, Segment created) {}
    }
}
