package io.braid.protocol.keys;

import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * Carries a {@link KeyPlacement} in Metadata, for clients without the watch. An empty tagged field of the request asks for
 * it. A topic with a partitioner then has the same field, with the partitioner's id in one byte and the epoch in four.
 * Stateless.
 */
public final class KeyPlacementTag {
    public static final int TAG = 10_002;
    public static final short FIRST_VERSION = 9;

    private static final int BYTES = 1 + Integer.BYTES;

    private KeyPlacementTag() {}

    public static void request(MetadataRequestData request) {
        request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
    }

    public static boolean isRequested(MetadataRequestData request) {
        return request.unknownTaggedFields().stream().anyMatch(field -> field.tag() == TAG);
    }

    public static void add(MetadataResponseTopic topic, KeyPlacement placement) {
        ByteBuffer field = ByteBuffer.allocate(BYTES)
                .put((byte) placement.partitioner().id())
                .putInt(placement.epoch());
        topic.unknownTaggedFields().add(new RawTaggedField(TAG, field.array()));
    }

    public static KeyPlacement of(MetadataResponseTopic topic, int partitionCount) {
        for (RawTaggedField field : topic.unknownTaggedFields()) {
            if (field.tag() == TAG && field.size() == BYTES) {
                ByteBuffer in = ByteBuffer.wrap(field.data());
                return new KeyPlacement(KeyPartitioner.withId(in.get()), partitionCount, in.getInt());
            }
        }
        return KeyPlacement.unrestricted(partitionCount);
    }
}
