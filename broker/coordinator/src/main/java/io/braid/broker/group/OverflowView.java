package io.braid.broker.group;

import io.braid.broker.group.record.OffsetCommitted;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import io.braid.image.TopicImage;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateSource;
import java.io.IOException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The {@link OverflowOffsets} of a group as of one decision. Created on the core's thread, then owned by a reader thread. */
public final class OverflowView {
    private final String groupId;
    private final long id;
    private final long size;
    private final OverflowKey from;
    private final OverflowKey end;

    /** The unflushed changes, oldest first, until the first read merges them. */
    private final List<SortedMap<OverflowKey, byte[]>> layers;

    private OverflowView(OverflowOffsets overflow, OffsetStore store, OverflowKey from, OverflowKey end) {
        this.groupId = overflow.groupId();
        this.id = overflow.id();
        this.size = overflow.size();
        this.from = from;
        this.end = end;
        this.layers = store.unflushed().overflowLayers(from, end);
        layers.add(new TreeMap<>(layers.remove(layers.size() - 1))); // only the newest layer still changes
    }

    public static OverflowView of(OverflowOffsets overflow, OffsetStore store) {
        return new OverflowView(
                overflow, store, OverflowKey.before(overflow.id()), OverflowKey.before(overflow.id() + 1));
    }

    /** Returns a view that can read only one topic. */
    public static OverflowView of(OverflowOffsets overflow, OffsetStore store, String topic) {
        OverflowKey first = overflow.key(topic, 0);
        return new OverflowView(overflow, store, first, first.withPartition(Integer.MAX_VALUE));
    }

    public long size() {
        return size;
    }

    /** Visits all offsets, including those of deleted topics, until the visitor returns false. A topic's offsets are adjacent. */
    public void forEach(StateReader reader, Predicate<OffsetCommitted> visitor) throws IOException {
        scan(reader, from, end, visitor);
    }

    /** Visits a topic's offsets from partition {@code first} to just below {@code last}, until the visitor returns false. */
    public void forEach(StateReader reader, TopicImage topic, int first, int last, Predicate<OffsetCommitted> visitor)
            throws IOException {
        OverflowKey key = OverflowKey.of(id, topic.name(), first);
        Predicate<OffsetCommitted> ofTopic = offset -> !offset.topicId().equals(topic.id()) || visitor.test(offset);
        if (last - first == 1) { // a lookup skips most runs, unlike a scan
            byte[] changed = changes().get(key);
            visit(key, changed != null ? changed : OverflowValue.of(reader.get(key.encode(new StateKey()))), ofTopic);
        } else if (first < last) {
            scan(reader, key, key.withPartition(last), ofTopic);
        }
    }

    public boolean has(StateReader reader, TopicImage topic) throws IOException {
        boolean[] found = {false};
        forEach(reader, topic, 0, topic.partitionCount(), offset -> {
            found[0] = true;
            return false;
        });
        return found[0];
    }

    private void scan(StateReader reader, OverflowKey first, OverflowKey last, Predicate<OffsetCommitted> visitor)
            throws IOException {
        StateSource entries =
                reader.scan(OverflowValue.source(changes().subMap(first, last)), first.encode(new StateKey()));
        while (entries.next()) {
            OverflowKey key = OverflowKey.of(entries.key());
            if (key.compareTo(last) >= 0 || !visit(key, OverflowValue.of(entries.value()), visitor)) {
                return;
            }
        }
    }

    private boolean visit(OverflowKey key, byte[] value, Predicate<OffsetCommitted> visitor) {
        return !OverflowValue.exists(value) || visitor.test(OverflowValue.decode(groupId, key, value));
    }

    private SortedMap<OverflowKey, byte[]> changes() {
        SortedMap<OverflowKey, byte[]> newest = layers.get(layers.size() - 1);
        while (layers.size() > 1) {
            layers.remove(layers.size() - 2).forEach((key, value) -> newest.putIfAbsent(key, value));
        }
        return newest;
    }
}
