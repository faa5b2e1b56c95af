package io.braid.broker.group;

import io.braid.broker.coordinator.Footprint;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateSource;
import io.braid.log.state.StateValue;
import java.util.Arrays;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The values that were committed between two flushes of an {@link OffsetStore}, by key, and their encoding in a run.
 * Owned by the core's thread; the flushing thread may read it after {@link #freeze}.
 */
final class OffsetChanges {
    /** The estimated heap usage of a value and its map entry, excluding its metadata. */
    static final int VALUE_BYTES = 80;

    private final Long2ObjectHashMap<CommittedOffset> values = new Long2ObjectHashMap<>(8, 0.65f, false);
    private long bytes;
    private OffsetChanges newer;

    void put(long key, CommittedOffset offset) {
        bytes += bytesOf(offset) - bytesOf(values.put(key, offset));
    }

    void remove(long key) {
        bytes -= bytesOf(values.remove(key));
    }

    static long bytesOf(CommittedOffset offset) {
        return offset == null ? 0 : VALUE_BYTES + Footprint.of(offset.metadata());
    }

    /** Returns the latest value of a key in these or any newer changes, or null. */
    CommittedOffset latest(long key) {
        CommittedOffset found = null;
        for (OffsetChanges changes = this; changes != null; changes = changes.newer) {
            CommittedOffset value = changes.values.get(key);
            found = value == null ? found : value;
        }
        return found;
    }

    int size() {
        return values.size();
    }

    long bytes() {
        return bytes;
    }

    /** Returns the object that receives all further changes. */
    OffsetChanges freeze() {
        newer = new OffsetChanges();
        return newer;
    }

    /** Returns the values as entries of a run. */
    StateSource sorted() {
        long[] keys = new long[values.size()];
        int[] count = {0};
        values.forEachLong((key, offset) -> keys[count[0]++] = key);
        Arrays.sort(keys);

        return new StateSource() {
            private final StateKey key = new StateKey();
            private final StateValue value = new StateValue();
            private int index = -1;

            @Override
            public boolean next() {
                if (++index >= keys.length) {
                    return false;
                }
                encodeKey(keys[index], key);
                return true;
            }

            @Override
            public StateKey key() {
                return key;
            }

            @Override
            public StateValue value() {
                return encode(values.get(keys[index]), value.clear());
            }
        };
    }

    /** Sets the third part to 1, because runs reserve the keys that end in two zeros. */
    static StateKey encodeKey(long key, StateKey into) {
        return into.set(0, 0, 1, key);
    }

    static long decodeKey(StateKey key) {
        return key.part(3);
    }

    static StateValue encode(CommittedOffset offset, StateValue out) {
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
    static long decodeOffset(StateValue in) {
        return in.getSigned();
    }

    static CommittedOffset decode(StateValue in) {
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
