package io.braid.protocol.keys;

import io.braid.protocol.TaggedValues;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * One of several keys on which a batch depends. The key must have its home in the batch's partition, but need not be in the batch.
 * Like a {@link KeyCondition}, the list is a tagged field of the partition in a Produce request, from {@code metadata.version} 17.
 *
 * <pre>
 * request    for each key: length int32, key, 0 or 1 int8, [version]
 * response   after a conflict, for each unmet requirement: index int32, current version
 * </pre>
 *
 * @param version empty if the key must only be free of open transactions
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyRequirement(byte[] key, Optional<KeyVersion> version) {
    public static final int TAG = 10_016;
    public static final int MAX_KEYS = 100;
    public static final short FIRST_LEVEL = 17;

    /** Does nothing for an empty list. */
    public static void add(PartitionProduceData batch, List<KeyRequirement> keys) {
        if (keys.isEmpty()) {
            return;
        }
        ByteBuffer out = ByteBuffer.allocate(keys.stream()
                .mapToInt(one -> Integer.BYTES + one.key.length + 1 + KeyCondition.BYTES)
                .sum());
        for (KeyRequirement one : keys) {
            out.putInt(one.key.length).put(one.key).put((byte) (one.version.isPresent() ? 1 : 0));
            one.version.ifPresent(version -> out.put(KeyCondition.encode(version)));
        }
        TaggedValues.add(batch, TAG, Utils.toArray(out.flip()));
    }

    /** Returns the requirements of a batch. Throws an IllegalArgumentException if the field is malformed. */
    public static List<KeyRequirement> of(PartitionProduceData batch) {
        return TaggedValues.find(batch, TAG)
                .map(bytes -> decode(ByteBuffer.wrap(bytes)))
                .orElse(List.of());
    }

    private static List<KeyRequirement> decode(ByteBuffer in) {
        List<KeyRequirement> keys = new ArrayList<>();
        while (in.hasRemaining()) {
            if (keys.size() == MAX_KEYS) {
                throw new IllegalArgumentException("a batch may depend on at most " + MAX_KEYS + " keys");
            }
            byte[] key = take(in, ByteBuffer.wrap(take(in, Integer.BYTES)).getInt());
            keys.add(new KeyRequirement(key, take(in, 1)[0] == 0 ? Optional.empty() : Optional.of(version(in))));
        }
        return keys;
    }

    /** Does nothing for an empty map. */
    public static void addUnmet(PartitionProduceResponse response, Map<Integer, KeyVersion> unmet) {
        if (!unmet.isEmpty()) {
            ByteBuffer out = ByteBuffer.allocate(unmet.size() * (Integer.BYTES + KeyCondition.BYTES));
            unmet.forEach((index, version) -> out.putInt(index).put(KeyCondition.encode(version)));
            TaggedValues.add(response, TAG, out.array());
        }
    }

    /** Returns the current versions of the keys that caused a conflict, by their index in the request. */
    public static Map<Integer, KeyVersion> unmetIn(PartitionProduceResponse response) {
        Map<Integer, KeyVersion> unmet = new TreeMap<>();
        TaggedValues.find(response, TAG).map(ByteBuffer::wrap).ifPresent(in -> {
            while (in.hasRemaining()) {
                unmet.put(in.getInt(), version(in));
            }
        });
        return unmet;
    }

    private static KeyVersion version(ByteBuffer in) {
        return KeyCondition.decode(take(in, KeyCondition.BYTES));
    }

    private static byte[] take(ByteBuffer in, int length) {
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException(
                    "the key conditions need " + length + " more bytes, but have " + in.remaining());
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
