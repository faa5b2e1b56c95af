package io.braid.broker.data;

import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A batch for one partition, and its conditions.
 *
 * @param batch needs a producer id, because it is sent again after a leader change. The leader modifies its header
 * @param expectedEnd the offset at which the partition must end
 * @param expectedEpoch the leader epoch in which it must end there, or -1 for any
 * @param expectedVersion the version that the records' only key must have
 * @param keys the conditions on any keys of the partition, instead of {@code expectedVersion}
 * @param transactionalId the id of a transactional batch, which must be the only write of its call
 */
public record Write(
        TopicImage topic,
        int partition,
        ByteBuffer batch,
        OptionalLong expectedEnd,
        int expectedEpoch,
        Optional<KeyVersion> expectedVersion,
        List<KeyRequirement> keys,
        Optional<String> transactionalId) {
    /** The time for which a leader waits for the commit. */
    public static final int TIMEOUT_MS = 30_000;

    public boolean dependsOnKeys() {
        return expectedVersion.isPresent() || !keys.isEmpty();
    }
}
