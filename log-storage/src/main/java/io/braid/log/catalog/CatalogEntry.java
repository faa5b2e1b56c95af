package io.braid.log.catalog;

import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.ObjectName;
import io.braid.log.remote.StoredObject;
import java.nio.ByteBuffer;

/**
 * An archived segment.
 *
 * @param run the ordinal of the first segment of a compacted segment's run, otherwise 0
 * @param deadSinceMs the time at which a leader first found dead batches in it, or {@link #NEVER}
 * @param replaceByMs the time by which it must replace the replicas' own segments, because those are small or hold dead
 *     batches, or {@link #NEVER}
 */
public record CatalogEntry(StoredObject object, SegmentInfo info, int run, long deadSinceMs, long replaceByMs) {
    public static final long NEVER = Long.MAX_VALUE;

    /** The log tag and the segment number in all archived segments, which belong to no particular replica. */
    public static final int SHARED = 1;

    static final int BYTES = 88;

    public ObjectName name() {
        return object.name();
    }

    public boolean isCompacted() {
        return run != 0;
    }

    /** Returns whether the LSN ranges of two entries intersect. */
    public boolean overlaps(CatalogEntry other) {
        return info.firstLsn() < other.info.endLsn() && other.info.firstLsn() < info.endLsn();
    }

    public CatalogEntry deadSince(long timeMs) {
        return new CatalogEntry(object, info, run, timeMs, replaceByMs);
    }

    void write(ByteBuffer out) {
        out.putInt(name().epoch()).putLong(name().id());
        out.putLong(object.sizeBytes())
                .putLong(object.dataBytes())
                .putInt(object.indexBytes())
                .putInt(object.tailCrc());
        out.putInt(info.firstSegment()).putInt(info.lastSegment());
        out.putLong(info.firstLsn()).putLong(info.endLsn()).putLong(info.sealedMs());
        out.putInt(run).putLong(deadSinceMs).putLong(replaceByMs);
    }

    static CatalogEntry read(ByteBuffer in) {
        ObjectName name = new ObjectName(in.getInt(), in.getLong());
        StoredObject object = new StoredObject(name, in.getLong(), in.getLong(), in.getInt(), in.getInt());
        SegmentInfo info = new SegmentInfo(
                in.getInt(), in.getInt(), in.getLong(), in.getLong(), object.dataBytes(), in.getLong(), SHARED);
        return new CatalogEntry(object, info, in.getInt(), in.getLong(), in.getLong());
    }
}
