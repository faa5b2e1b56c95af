package io.braid.broker.reader;

import org.apache.kafka.common.Uuid;

/** A partition of one incarnation of a topic. */
record PartitionId(Uuid topicId, int partition) {}
