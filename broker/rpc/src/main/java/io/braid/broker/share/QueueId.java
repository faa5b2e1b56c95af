package io.braid.broker.share;

import org.apache.kafka.common.Uuid;

/** Identifies a queue: one share group's delivery state for one partition. Kafka calls it a share-partition. */
public record QueueId(String group, Uuid topicId, int partition) {}
