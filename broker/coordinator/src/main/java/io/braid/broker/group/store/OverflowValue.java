package io.braid.broker.group.store;

import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.record.OffsetCommitted;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateSource;
import io.braid.log.state.StateValue;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import org.apache.kafka.common.Uuid;

/** Encodes an offset in {@code OverflowOffsets}, with its topic's id and name. Stateless. */
public final class OverflowValue {
    /** Marks a removed or missing offset. */
    public static final byte[] ABSENT = {};

    private OverflowValue() {}

    public static boolean exists(byte[] value) {
        return value != null && value.length > 0;
    }

    public static byte[] of(StateValue inRun) {
        return inRun == null ? ABSENT : inRun.toArray();
    }

    public static byte[] encode(String topic, Uuid topicId, CommittedOffset offset, StateValue buffer) {
        buffer.clear().put(topicId.getMostSignificantBits()).put(topicId.getLeastSignificantBits());
        OffsetChanges.encode(offset, buffer);
        for (int i = 0; i < topic.length(); i++) {
            buffer.put(topic.charAt(i));
        }
        return buffer.toArray();
    }

    public static OffsetCommitted decode(String groupId, OverflowKey key, byte[] value) {
        StateValue in = new StateValue().wrap(value, 0, value.length);
        Uuid topicId = new Uuid(in.get(), in.get());
        CommittedOffset offset = OffsetChanges.decode(in);
        StringBuilder topic = new StringBuilder(in.remaining());
        while (in.remaining() > 0) {
            topic.append((char) in.get());
        }
        return new OffsetCommitted(groupId, topic.toString(), topicId, (int) key.partition(), offset);
    }

    /** Returns the offset, or null if it is absent or belongs to another topic with the same name. */
    public static CommittedOffset offset(byte[] value, Uuid topicId) {
        StateValue in = new StateValue().wrap(value, 0, value.length);
        return exists(value) && topicId.equals(new Uuid(in.get(), in.get())) ? OffsetChanges.decode(in) : null;
    }

    /** Returns the values as entries of a run. */
    public static StateSource source(SortedMap<OverflowKey, byte[]> values) {
        Iterator<Map.Entry<OverflowKey, byte[]>> entries = values.entrySet().iterator();
        return new StateSource() {
            private final StateKey key = new StateKey();
            private final StateValue value = new StateValue();
            private byte[] bytes;

            @Override
            public boolean next() {
                if (!entries.hasNext()) {
                    return false;
                }
                Map.Entry<OverflowKey, byte[]> entry = entries.next();
                entry.getKey().encode(key);
                bytes = entry.getValue();
                return true;
            }

            @Override
            public StateKey key() {
                return key;
            }

            @Override
            public StateValue value() {
                return exists(bytes) ? value.wrap(bytes, 0, bytes.length) : null;
            }
        };
    }
}
