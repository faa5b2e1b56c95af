package io.braid.broker.share;

import org.apache.kafka.common.Uuid;

/** One share session's interest in the partitions that a shard has reported as idle. Compared by identity. Called on a shard thread; must not block. */
public interface TopicWaiter {
    /** Reports that a fetch may now return records or an error. The partition may belong to another session. */
    void wake(Uuid topicId, int partition);

    /** Reports the same for all partitions of a topic, and ends the registration for that topic. */
    void wakeAll(Uuid topicId);
}
