package io.braid.broker.keyread;

import io.braid.broker.config.TopicSettings;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPartitioner;

/**
 * The settings that decide whether a key's history is complete and in order.
 *
 * @param expires whether retention deletes records
 * @param ordered whether each key has one partition, or the user has accepted the order of timestamps
 */
record TopicTraits(boolean compacted, boolean expires, boolean ordered) {
    static TopicTraits of(TopicImage topic, TopicSettings settings) {
        return new TopicTraits(
                settings.compact(),
                settings.delete() && (settings.retentionMs() >= 0 || settings.retentionBytes() >= 0),
                topic.partitionCount() == 1 || topic.configs().containsKey(KeyPartitioner.CONFIG));
    }
}
