package io.braid.protocol.fetch;

import org.apache.kafka.common.Uuid;

/** A partition that a fetch can name. A request uses only the topic's id from version 13, and only its name before. */
public interface FetchTarget {
    Uuid topicId();

    String topic();

    int partition();
}
