package io.braid.broker.group.store;

import io.braid.broker.coordinator.CoordinatorFootprint;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateSource;
import io.braid.log.state.StateValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The values that were committed between two flushes of an {@code OffsetStore}, by key, and their encoding in a run.
 * Owned by the core's thread; the flushing thread may read it after {@link #freeze}.
 */
public final class OffsetChanges {
    /** The estimated heap usage of a value and its map entry, excluding its metadata. */
    public static final int VALUE_BYTES = 80;

    /** The estimated heap usage of a change to an overflow, excluding its encoded value. */
    private static final int OVERFLOW_ENTRY_BYTES = 112;

    private final Long2ObjectHashMap<CommittedOffset> values = new Long2ObjectHashMap<>(8, 0.65f, false);
    private final SortedMap<OverflowKey, byte[]> overflow = new TreeMap<>();
    private long bytes;
    private OffsetChanges newer;

    public void put(long key, CommittedOffset offset) {
        bytes += bytesOf(offset) - bytesOf(values.put(key, offset));
    }

    /** Returns the key's previous change, or null. */
    public byte[] put(OverflowKey key, byte[] value) {
        byte[] previous = overflow.put(key, value);
        bytes += value.length + (previous == null ? OVERFLOW_ENTRY_BYTES : -previous.length);
        return previous;
    }

    public void remove(long key) {
        bytes -= bytesOf(values.remove(key));
    }

    public static long bytesOf(CommittedOffset offset) {
        return offset == null ? 0 : VALUE_BYTES + CoordinatorFootprint.of(offset.metadata());
    }

    /** Returns the latest value of a key in these or any newer changes, or null. */
    public CommittedOffset latest(long key) {
        CommittedOffset found = null;
        for (OffsetChanges changes = this; changes != null; changes = changes.newer) {
            CommittedOffset value = changes.values.get(key);
            found = value == null ? found : value;
        }
        return found;
    }

    /** Returns the latest change of a key in these or any newer changes, or null. */
    public byte[] latest(OverflowKey key) {
        byte[] value = newer == null ? null : newer.latest(key);
        return value != null ? value : overflow.get(key);
    }

    /** Returns views of a range of keys in these and all newer changes, oldest first. */
    public List<SortedMap<OverflowKey, byte[]>> overflowLayers(OverflowKey from, OverflowKey end) {
        List<SortedMap<OverflowKey, byte[]>> layers = new ArrayList<>();
        for (OffsetChanges changes = this; changes != null; changes = changes.newer) {
            layers.add(changes.overflow.subMap(from, end));
        }
        return layers;
    }

    /** Returns how many offsets these changes add to the runs, by overflow id. Blocks. */
    public Map<Long, Long> overflowGrowth(StateRuns runs) throws IOException {
        Map<Long, Long> growth = new HashMap<>();
        StateKey key = new StateKey();
        try (StateReader reader = runs.reader()) {
            for (Map.Entry<OverflowKey, byte[]> change : overflow.entrySet()) {
                boolean exists = OverflowValue.exists(change.getValue());
                boolean existed = reader.get(change.getKey().encode(key)) != null;
                if (exists != existed) {
                    growth.merge(change.getKey().overflowId(), exists ? 1L : -1L, Long::sum);
                }
            }
        }
        return growth;
    }

    public int overflowSize() {
        return overflow.size();
    }

    public int size() {
        return values.size() + overflow.size();
    }

    public long bytes() {
        return bytes;
    }

    /** Returns the object that receives all further changes. */
    public OffsetChanges freeze() {
        newer = new OffsetChanges();
        return newer;
    }

    /** Returns the values as entries of a run. The keys of pages precede those of overflows. */
    public StateSource sorted() {
        long[] keys = new long[values.size()];
        int[] count = {0};
        values.forEachLong((key, offset) -> keys[count[0]++] = key);
        Arrays.sort(keys);
        StateSource ofOverflows = OverflowValue.source(overflow);

        return new StateSource() {
            private final StateKey key = new StateKey();
            private final StateValue value = new StateValue();
            private int index = -1;

            @Override
            public boolean next() throws IOException {
                if (++index >= keys.length) {
                    return ofOverflows.next();
                }
                encodeKey(keys[index], key);
                return true;
            }

            @Override
            public StateKey key() {
                return index < keys.length ? key : ofOverflows.key();
            }

            @Override
            public StateValue value() {
                return index < keys.length ? encode(values.get(keys[index]), value.clear()) : ofOverflows.value();
            }
        };
    }

    /** Sets the third part to 1, because runs reserve the keys that end in two zeros. */
    public static StateKey encodeKey(long key, StateKey into) {
        return into.set(0, 0, 1, key);
    }

    public static long decodeKey(StateKey key) {
        return key.part(3);
    }

    public static StateValue encode(CommittedOffset offset, StateValue out) {
        out.putSigned(offset.offset())
                .putSigned(offset.leaderEpoch())
                .putSigned(offset.commitMs())
                .putSigned(offset.expireMs())
                .put(offset.metadata().length());
        for (int i = 0; i < offset.metadata().length(); i++) {
            out.put(offset.metadata().charAt(i));
        }
        return out;
    }

    /** Decodes only the first field of a value. */
    public static long decodeOffset(StateValue in) {
        return in.getSigned();
    }

    public static CommittedOffset decode(StateValue in) {
        long offset = decodeOffset(in);
        int leaderEpoch = (int) in.getSigned();
        long commitMs = in.getSigned();
        long expireMs = in.getSigned();
        char[] metadata = new char[(int) in.get()];
        for (int i = 0; i < metadata.length; i++) {
            metadata[i] = (char) in.get();
        }
        return new CommittedOffset(offset, leaderEpoch, new String(metadata), commitMs, expireMs);
    }
}
