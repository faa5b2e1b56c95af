package io.braid.log.merge;

import io.braid.log.compact.CompactionPolicy;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.MergedKeys;
import io.braid.log.index.SegmentWalk;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** The partitions in the directories of a sequence of sealed segments, whose keys do not descend. Used by one thread; blocks. */
final class DirectoryKeys implements MergedKeys.Source {
    private final SegmentList segments;
    private final Iterator<Segment> rest;
    private final Predicate<Uuid> wanted;
    private int ordinal;
    private SegmentWalk directory;
    private PartitionKey key;

    private DirectoryKeys(SegmentList segments, List<Segment> sequence, Predicate<Uuid> wanted) {
        this.segments = segments;
        this.rest = sequence.iterator();
        this.wanted = wanted;
    }

    /** Returns a segment's partitions of compacted topics. Other topics are skipped. */
    static DirectoryKeys ofCompactedTopics(SegmentList segments, Segment segment, CompactionPolicy policy) {
        return new DirectoryKeys(
                segments, List.of(segment), topic -> policy.of(topic).isPresent());
    }

    /** Returns all partitions of some runs. */
    static MergedKeys ofRuns(SegmentList segments, List<List<CompactedSet.Member>> runs) throws IOException {
        MergedKeys keys = new MergedKeys();
        for (List<CompactedSet.Member> run : runs) {
            List<Segment> sequence =
                    run.stream().map(CompactedSet.Member::segment).toList();
            keys.add(new DirectoryKeys(segments, sequence, topic -> true));
        }
        return keys;
    }

    @Override
    public PartitionKey next() throws IOException {
        while (directory == null || !advanceInSegment()) {
            if (!rest.hasNext()) {
                return null;
            }
            ordinal = rest.next().ordinal();
            directory = segments.find(ordinal).map(SegmentWalk::new).orElse(null);
        }
        return key;
    }

    private boolean advanceInSegment() throws IOException {
        try {
            DirectoryEntry entry = directory.next().orElse(null);
            while (entry != null && !isWanted(entry)) {
                entry = directory.nextTopic().orElse(null);
            }
            if (entry != null) {
                key = entry.key();
            }
            return entry != null;
        } catch (ClosedChannelException e) {
            if (segments.find(ordinal).isPresent()) {
                throw e;
            }
            return false; // the segment was deleted, so its remaining partitions were dead
        }
    }

    private boolean isWanted(DirectoryEntry entry) {
        return (key != null && key.idMsb() == entry.topicIdMsb() && key.idLsb() == entry.topicIdLsb())
                || wanted.test(new Uuid(entry.topicIdMsb(), entry.topicIdLsb()));
    }
}
