package io.braid.protocol.keys;

import io.braid.protocol.TaggedValues;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;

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
        TaggedValues.add(request, TAG, new byte[0]);
    }

    public static boolean isRequested(MetadataRequestData request) {
        return TaggedValues.find(request, TAG).isPresent();
    }

    public static void add(MetadataResponseTopic topic, KeyPlacement placement) {
        ByteBuffer field = ByteBuffer.allocate(BYTES)
                .put((byte) placement.partitioner().id())
                .putInt(placement.epoch());
        TaggedValues.add(topic, TAG, field.array());
    }

    public static KeyPlacement of(MetadataResponseTopic topic, int partitionCount) {
        return TaggedValues.find(topic, TAG, BYTES)
                .map(in -> new KeyPlacement(KeyPartitioner.withId(in.get()), partitionCount, in.getInt()))
                .orElseGet(() -> KeyPlacement.unrestricted(partitionCount));
    }
}
