package io.braid.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import org.apache.kafka.common.message.ConsumerProtocolAssignment;
import org.apache.kafka.common.message.ConsumerProtocolSubscription;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Rejects a message that repeats the keys of an array too often, before the message is decoded. Stateless.
 *
 * <p>A handler may do expensive work for each element, such as holding a snapshot of the log. The client's Kafka library also
 * needs cubic time to decode a response that repeats the duplicates.
 */
public final class DuplicateKeys {
    /** The maximum number of elements in one array that repeat the key of an earlier element. */
    public static final int MAX_DUPLICATES = 200;

    /** The generated classes reject longer arrays before they read any element. */
    private static final int MAX_ELEMENTS = 1_000_000;

    private static final long FNV_OFFSET = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    /**
     * The arrays to check, each with the number of fields at the start of an element that form its key. An array is
     * listed if it becomes a hash table in the request or its response, or if its handler holds a snapshot of the log
     * for each element.
     */
    private static final Map<ApiKeys, Map<String, Integer>> KEYED_ARRAYS = new EnumMap<>(Map.ofEntries(
            Map.entry(ApiKeys.PRODUCE, Map.of("topic_data", 1)),
            Map.entry(ApiKeys.JOIN_GROUP, Map.of("protocols", 1)),
            Map.entry(ApiKeys.CREATE_TOPICS, Map.of("topics", 1, "assignments", 1, "configs", 1)),
            Map.entry(ApiKeys.DELETE_TOPICS, Map.of("topics", 2, "topic_names", 1)),
            Map.entry(ApiKeys.DELETE_RECORDS, Map.of("topics", 1, "partitions", 1)),
            Map.entry(ApiKeys.OFFSET_FOR_LEADER_EPOCH, Map.of("topics", 1, "partitions", 1)),
            Map.entry(
                    ApiKeys.ADD_PARTITIONS_TO_TXN,
                    Map.of("transactions", 1, "topics", 1, "v3_and_below_topics", 1, "partitions", 1)),
            Map.entry(ApiKeys.ALTER_CONFIGS, Map.of("resources", 2, "configs", 1)),
            Map.entry(ApiKeys.ALTER_REPLICA_LOG_DIRS, Map.of("dirs", 1, "topics", 1)),
            Map.entry(ApiKeys.DESCRIBE_LOG_DIRS, Map.of("topics", 1)),
            Map.entry(ApiKeys.CREATE_PARTITIONS, Map.of("topics", 1)),
            Map.entry(ApiKeys.DELETE_GROUPS, Map.of("groups_names", 1)),
            Map.entry(ApiKeys.ELECT_LEADERS, Map.of("topic_partitions", 1)),
            Map.entry(ApiKeys.INCREMENTAL_ALTER_CONFIGS, Map.of("resources", 2, "configs", 1)),
            Map.entry(ApiKeys.OFFSET_DELETE, Map.of("topics", 1, "partitions", 1)),
            Map.entry(ApiKeys.ALTER_SHARE_GROUP_OFFSETS, Map.of("topics", 1)),
            Map.entry(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, Map.of("topics", 1)),
            Map.entry(ApiKeys.SHARE_FETCH, Map.of("topics", 1, "partitions", 1)),
            Map.entry(ApiKeys.SHARE_ACKNOWLEDGE, Map.of("topics", 1, "partitions", 1)),
            Map.entry(ApiKeys.UPDATE_FEATURES, Map.of("feature_updates", 1)),
            Map.entry(ApiKeys.DESCRIBE_PRODUCERS, Map.of("topics", 1))));

    private static final Map<String, Integer> CONSUMER_ARRAYS = Map.of("owned_partitions", 1, "assigned_partitions", 1);

    private static final Map<Type, Integer> FIXED_SIZES = Map.of(
            Type.BOOLEAN,
            1,
            Type.INT8,
            1,
            Type.INT16,
            2,
            Type.UINT16,
            2,
            Type.INT32,
            4,
            Type.INT64,
            8,
            Type.FLOAT64,
            8,
            Type.UUID,
            16);

    private DuplicateKeys() {}

    /**
     * Checks the request body that starts at the buffer's position, and leaves the position unchanged.
     *
     * @throws RuntimeException if the body has too many duplicates or is truncated
     */
    static void checkRequest(Api api, short version, ByteBuffer body) {
        if (api.key() >= ApiCatalog.FIRST_VENDOR_KEY) {
            return;
        }
        ApiKeys key = ApiKeys.forId(api.key());
        Map<String, Integer> keyed = KEYED_ARRAYS.get(key);
        if (keyed != null && version >= key.oldestVersion()) {
            int start = body.position();
            check(key.messageType.requestSchemas()[version], keyed, body);
            body.position(start);
        }
    }

    /** Checks a classic consumer's subscription like {@link #checkRequest}, and returns it wrapped in a buffer. */
    public static ByteBuffer checkedSubscription(byte[] bytes) {
        return checked(ConsumerProtocolSubscription.SCHEMAS, ByteBuffer.wrap(bytes));
    }

    /** Checks a classic consumer's assignment like {@link #checkRequest}, and returns it wrapped in a buffer. */
    public static ByteBuffer checkedAssignment(byte[] bytes) {
        return checked(ConsumerProtocolAssignment.SCHEMAS, ByteBuffer.wrap(bytes));
    }

    private static ByteBuffer checked(Schema[] versions, ByteBuffer in) {
        check(versions[Math.min(in.getShort(), versions.length - 1)], CONSUMER_ARRAYS, in);
        return in.rewind();
    }

    private static void check(Schema schema, Map<String, Integer> keyed, ByteBuffer in) {
        for (BoundField field : schema.fields()) {
            if (keyed.size() == 1 && keyed.containsKey(field.def.name)) {
                // No other array needs a check. This keeps the cost for a typical Produce request constant.
                int count = count(field.def.type, in);
                if (count > MAX_DUPLICATES) {
                    skipElements(field.def.type, field.def.name, count, keyed, in);
                }
                return;
            }
            skip(field.def.type, field.def.name, keyed, in);
        }
    }

    private static void skip(Type type, String name, Map<String, Integer> keyed, ByteBuffer in) {
        if (type instanceof Schema struct) {
            for (BoundField field : struct.fields()) {
                skip(field.def.type, field.def.name, keyed, in);
            }
        } else if (type instanceof TaggedFields) {
            for (int fields = ByteUtils.readUnsignedVarint(in); fields > 0; fields--) {
                ByteUtils.readUnsignedVarint(in);
                advance(in, ByteUtils.readUnsignedVarint(in));
            }
        } else if (type.isArray()) {
            skipElements(type, name, count(type, in), keyed, in);
        } else {
            advance(in, size(type, in));
        }
    }

    private static void skipElements(Type array, String name, int count, Map<String, Integer> keyed, ByteBuffer in) {
        Type element = array.arrayElementType().orElseThrow();
        if (count <= MAX_DUPLICATES || count > MAX_ELEMENTS || !keyed.containsKey(name)) {
            for (int i = 0; i < count; i++) {
                skip(element, name, keyed, in);
            }
            return;
        }
        long[] hashes = new long[count];
        for (int i = 0; i < count; i++) {
            int start = in.position();
            hashes[i] = hashKey(element, keyed.get(name), in);
            skip(element, name, keyed, in.position(start));
        }
        Arrays.sort(hashes);
        int duplicates = 0;
        for (int i = 1; i < count; i++) {
            duplicates += hashes[i] == hashes[i - 1] ? 1 : 0;
        }
        if (duplicates > MAX_DUPLICATES) {
            throw new IllegalArgumentException(name + " has " + duplicates + " duplicate entries, but the limit is "
                    + MAX_DUPLICATES + "; send each entry once");
        }
    }

    /** Returns a 64-bit FNV-1a hash of an element's key, which makes accidental collisions negligible. */
    private static long hashKey(Type element, int keyFields, ByteBuffer in) {
        long hash = FNV_OFFSET;
        for (int i = 0; i < keyFields; i++) {
            Type type = element instanceof Schema struct ? struct.get(i).def.type : element;
            for (int left = size(type, in); left > 0; left--) {
                hash = (hash ^ (in.get() & 0xFF)) * FNV_PRIME;
            }
        }
        return hash;
    }

    private static int count(Type array, ByteBuffer in) {
        int count = array instanceof CompactArrayOf ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
        if (count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }

    /** Returns the size of a scalar, after reading its length if it has one. The size of null is negative. */
    private static int size(Type type, ByteBuffer in) {
        Integer fixed = FIXED_SIZES.get(type);
        if (fixed != null) {
            return fixed;
        }
        if (type.equals(Type.STRING) || type.equals(Type.NULLABLE_STRING)) {
            return in.getShort();
        }
        return type.toString().startsWith("COMPACT_") ? ByteUtils.readUnsignedVarint(in) - 1 : in.getInt();
    }

    private static void advance(ByteBuffer in, int bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        in.position(in.position() + Math.max(0, bytes));
    }
}
