package io.braid.protocol;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Encodes the responding broker's metadata version as an 8-byte big-endian tagged field of a response. Clients that do
 * not know the tag skip it (KIP-482). Stateless.
 */
public final class MetadataVersionTag {
    /** The field's tag, far above the tags that Kafka uses. */
    public static final int TAG = 10_000;

    private MetadataVersionTag() {}

    /** Adds the field to a response. The response version must support tagged fields, or encoding fails. */
    public static void add(ApiMessage response, long metadataVersion) {
        byte[] value = ByteBuffer.allocate(Long.BYTES).putLong(metadataVersion).array();
        response.unknownTaggedFields().add(new RawTaggedField(TAG, value));
    }

    /** Returns the broker's metadata version, or empty if the response does not have it. */
    public static OptionalLong of(ApiMessage response) {
        List<RawTaggedField> fields = response.unknownTaggedFields();
        for (RawTaggedField field : fields) {
            if (field.tag() == TAG && field.size() == Long.BYTES) {
                return OptionalLong.of(ByteBuffer.wrap(field.data()).getLong());
            }
        }
        return OptionalLong.empty();
    }
}
