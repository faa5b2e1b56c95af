package io.braid.protocol.keys;

import io.braid.protocol.BraidIdentity;
import io.braid.protocol.TaggedValues;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;

/**
 * Encodes the condition that a batch is appended only if its key is at a given {@link KeyVersion}. All records of the
 * batch have that key. The version is a tagged field of the partition in a Produce request: topic id, fingerprint,
 * offset and timestamp, big-endian. The same field in the response has the key's new version, or its current one after a conflict.
 *
 * <p>A broker that does not know the field appends unconditionally, so it may be sent only if {@code metadata.version}
 * is at least {@link #FIRST_LEVEL}, and only in versions with tagged fields (9 and later). Stateless.
 */
public final class KeyCondition {
    public static final int TAG = 10_014;
    public static final short FIRST_LEVEL = BraidIdentity.MIN_LEVEL;

    /** The limit for such batches in one request. Each can cost a task of the reader threads, which all clients share. */
    public static final int MAX_BATCHES = 16;

    /** The error for an unmet condition. Nothing was appended. */
    public static final Errors CONFLICT = Errors.INVALID_UPDATE_VERSION;

    /** The retriable error for a key whose last record is in an open transaction, or whose index is not ready. */
    public static final Errors UNDECIDED = Errors.OFFSET_NOT_AVAILABLE;

    static final int BYTES = 5 * Long.BYTES;

    private KeyCondition() {}

    /** Makes the batch conditional on its key's version. */
    public static void add(PartitionProduceData batch, KeyVersion expected) {
        TaggedValues.add(batch, TAG, encode(expected));
    }

    /**
     * Returns the required version, or empty if the batch has no such condition.
     *
     * @throws IllegalArgumentException if the field is malformed
     */
    public static Optional<KeyVersion> of(PartitionProduceData batch) {
        return TaggedValues.find(batch, TAG).map(KeyCondition::decode);
    }

    public static void addVersion(PartitionProduceResponse response, KeyVersion version) {
        TaggedValues.add(response, TAG, encode(version));
    }

    /**
     * Returns the key's version after a successful append, or its current version after a {@link #CONFLICT}. It is empty
     * after a conflict if the required version belongs to another topic or placement.
     */
    public static Optional<KeyVersion> versionIn(PartitionProduceResponse response) {
        return TaggedValues.find(response, TAG).map(KeyCondition::decode);
    }

    static byte[] encode(KeyVersion version) {
        return ByteBuffer.allocate(BYTES)
                .putLong(version.topicId().getMostSignificantBits())
                .putLong(version.topicId().getLeastSignificantBits())
                .putLong(version.fingerprint())
                .putLong(version.offset())
                .putLong(version.timestampMs())
                .array();
    }

    static KeyVersion decode(byte[] value) {
        if (value.length != BYTES) {
            throw new IllegalArgumentException("the key condition has " + value.length + " bytes instead of " + BYTES);
        }
        ByteBuffer in = ByteBuffer.wrap(value);
        return new KeyVersion(new Uuid(in.getLong(), in.getLong()), in.getLong(), in.getLong(), in.getLong());
    }
}
