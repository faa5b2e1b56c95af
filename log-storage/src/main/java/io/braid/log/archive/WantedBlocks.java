package io.braid.log.archive;

import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.SegmentIndex;
import io.braid.log.index.SegmentWalk;
import io.braid.log.remote.ObjectFormat;
import io.braid.log.retention.LocalRetention;
import io.braid.log.retention.RetentionPolicy;
import io.braid.log.table.PartitionState;
import io.braid.log.table.TableReader;
import java.io.IOException;
import java.util.BitSet;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The blocks of an archived segment that local retention requires on a replica's disk. Used by one thread at a time. */
final class WantedBlocks {
    /** A copy is reduced if that frees 1/n of it. The fraction is larger while more of the copy is about to expire. */
    private static final int SHARE = 8;

    private static final int SHARE_WHILE_EXPIRING = 2;

    private final BitSet blocks = new BitSet();
    private long dueMs = Long.MAX_VALUE;
    private boolean dependsOnSize;

    /** Reads the segment's directory. A topic without {@code local.retention.bytes} costs only a few rows. */
    WantedBlocks(SegmentIndex index, RetentionPolicy policy, TableReader partitions, long nowMs) throws IOException {
        SegmentWalk walk = new SegmentWalk(index);
        Uuid topic = null;
        Optional<LocalRetention> known = Optional.empty();
        for (DirectoryEntry entry = walk.next().orElse(null); entry != null; ) {
            Uuid id = new Uuid(entry.topicIdMsb(), entry.topicIdLsb());
            known = id.equals(topic) ? known : policy.local(id);
            topic = id;
            LocalRetention retention = known.orElse(LocalRetention.UNLIMITED);
            // A topic that the policy lacks is either deleted or new. A new one is checked again next time.
            long expiresMs = known.isPresent()
                    ? retention.expiresMs(index.info().sealedMs())
                    : find(partitions, entry) == null ? nowMs : nowMs + 1;
            boolean bySize = expiresMs > nowMs && retention.bytes() >= 0;
            boolean wanted =
                    bySize ? isAmongNewest(entry, find(partitions, entry), retention.bytes()) : expiresMs > nowMs;
            long from = wanted ? walk.batch(0).position() : 0;
            entry = (bySize ? walk.next() : walk.nextTopic()).orElse(null);
            if (wanted) {
                long end = entry == null
                        ? index.info().endPosition()
                        : walk.batch(0).position();
                blocks.set(ObjectFormat.blockOf(from), ObjectFormat.blockOf(end - 1) + 1);
                dueMs = Math.min(dueMs, expiresMs);
                dependsOnSize |= bySize;
            }
        }
    }

    private static PartitionState find(TableReader partitions, DirectoryEntry entry) throws IOException {
        return partitions.find(entry.topicIdMsb(), entry.topicIdLsb(), entry.partition());
    }

    /** Estimates the size of the later batches from their offsets, which saves a walk through later segments. */
    private static boolean isAmongNewest(DirectoryEntry entry, PartitionState state, long bytes) {
        if (state == null || entry.lastOffset() < state.logStartOffset()) {
            return false;
        }
        double later = state.nextOffset() - 1.0 - entry.lastOffset();
        return state.sizeBytes() * later / (state.nextOffset() - state.logStartOffset()) < (double) bytes;
    }

    BitSet blocks() {
        return blocks;
    }

    boolean isOutdated(long nowMs, boolean logHasGrown) {
        return nowMs >= dueMs || (dependsOnSize && logHasGrown);
    }

    /** Returns whether reducing a copy of this many blocks frees enough to justify writing the rest again. */
    boolean isWorthReducing(int present, long soonMs) {
        int freed = present - blocks.cardinality();
        return freed > 0 && freed * (dependsOnSize || dueMs <= soonMs ? SHARE_WHILE_EXPIRING : SHARE) >= present;
    }
}
