package io.braid.protocol;

import java.util.OptionalLong;
import org.apache.kafka.common.protocol.ApiMessage;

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
        TaggedValues.addLong(response, TAG, metadataVersion);
    }

    /** Returns the broker's metadata version, or empty if the response does not have it. */
    public static OptionalLong of(ApiMessage response) {
        return TaggedValues.findLong(response, TAG);
    }
}
