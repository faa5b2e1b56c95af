package io.braid.log;

import io.braid.log.index.IndexSnapshot;
import io.braid.log.merge.MergeableLog;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentSet;
import io.braid.log.table.LogTables;
import io.braid.log.table.TableSnapshot;
import java.util.List;
import java.util.Optional;

/**
 * The state of an open log that the shard thread consults to schedule background work. Owned by the shard thread,
 * except for {@link #committedLsn}.
 */
record LogState(ActiveSegmentManager tail, EntryApplier applier, LogViews views, LogAppender appender)
        implements MergeableLog {

    LogTables tables() {
        return applier.tables();
    }

    @Override
    public SegmentSet segments() {
        return tail.segments();
    }

    @Override
    public Optional<Segment> active() {
        return Optional.ofNullable(tail.active());
    }

    @Override
    public TableSnapshot snapshot() {
        return views.tables();
    }

    @Override
    public long nextLsn() {
        return applier.nextLsn();
    }

    @Override
    public long committedLsn() {
        return applier.commitLsn();
    }

    @Override
    public int logTag() {
        return tail.logTag();
    }

    @Override
    public boolean hasArchive() {
        return tables().archive.catalog().isPresent();
    }

    IndexSnapshot index() {
        return views.index();
    }

    @Override
    public void rollActive() {
        appender.rollActive();
    }

    @Override
    public void replace(List<Segment> old, Segment created) {
        segments().replace(old, created);
        views.invalidate();
    }
}
