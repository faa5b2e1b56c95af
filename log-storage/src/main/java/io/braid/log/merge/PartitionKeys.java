package io.braid.log.merge;

import io.braid.log.compact.CompactionPolicy;
import io.braid.log.index.DirectoryEntry;
import io.braid.log.index.PartitionKey;
import io.braid.log.index.SegmentWalk;
import io.braid.log.segment.CompactedSet;
import io.braid.log.segment.Segment;
import io.braid.log.segment.SegmentList;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;

/** Merges the directories of sealed segments into one ascending sequence of distinct keys. Used by one thread; blocks. */
final class PartitionKeys {
    private final SegmentList segments;
    private final PriorityQueue<Walk> walks = new PriorityQueue<>((one, other) -> one.key.compareTo(other.key));

    private final TreeSet<PartitionKey> named = new TreeSet<>();

    PartitionKeys(SegmentList segments) {
        this.segments = segments;
    }

    /** Adds a segment's partitions of compacted topics, and returns whether it has any. Other topics are skipped. */
    boolean add(Segment segment, CompactionPolicy policy) throws IOException {
        return add(new Walk(List.of(segment), topic -> policy.of(topic).isPresent()));
    }

    /** Adds all partitions of a run. */
    void add(List<CompactedSet.Member> run) throws IOException {
        add(new Walk(run.stream().map(CompactedSet.Member::segment).toList(), topic -> true));
    }

    void addKeys(Set<PartitionKey> keys) {
        named.addAll(keys);
    }

    private boolean add(Walk walk) throws IOException {
        return walk.advance() && walks.add(walk);
    }

    /** Returns the next key, or null at the end. */
    PartitionKey next() throws IOException {
        PartitionKey key = walks.isEmpty() ? null : walks.peek().key;
        if (!named.isEmpty() && (key == null || named.first().compareTo(key) <= 0)) {
            key = named.pollFirst();
        }
        while (!walks.isEmpty() && walks.peek().key.compareTo(key) == 0) {
            add(walks.poll());
        }
        return key;
    }

    /** A position in a sequence of segments whose keys do not descend. */
    private final class Walk {
        private final Iterator<Segment> rest;
        private final Predicate<Uuid> wanted;
        private int ordinal;
        private SegmentWalk directory;
        private PartitionKey key;

        Walk(List<Segment> sequence, Predicate<Uuid> wanted) {
            this.rest = sequence.iterator();
            this.wanted = wanted;
        }

        boolean advance() throws IOException {
            while (directory == null || !advanceInSegment()) {
                if (!rest.hasNext()) {
                    return false;
                }
                ordinal = rest.next().ordinal();
                directory = segments.find(ordinal).map(SegmentWalk::new).orElse(null);
            }
            return true;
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
}
