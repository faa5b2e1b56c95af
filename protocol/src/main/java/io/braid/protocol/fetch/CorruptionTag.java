package io.braid.protocol.fetch;

import io.braid.protocol.TaggedValues;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/** A tagged field of a partition in a Fetch response, which has no error message. It names the corrupt offsets. Stateless. */
public final class CorruptionTag {
    public static final int TAG = 10_055;

    private CorruptionTag() {}

    public static void add(PartitionData partition, String description) {
        TaggedValues.add(partition, TAG, description.getBytes(StandardCharsets.UTF_8));
    }

    public static Optional<String> in(PartitionData partition) {
        return TaggedValues.find(partition, TAG).map(text -> new String(text, StandardCharsets.UTF_8));
    }
}
