package io.braid.simulation.applications;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** The calls of a group's consumer that Braid's client and kafka-clients share. Used by one thread. */
interface GroupClient {
    Duration POLL = Duration.ofMillis(500);
    Duration AUTO_COMMIT = Duration.ofSeconds(2);

    record Received(TopicPartition partition, long offset, String value) {}

    List<Received> poll();

    void commit();

    void commit(Map<TopicPartition, OffsetAndMetadata> offsets);

    /** Commits offsets in a transaction, and aborts it if that fails. */
    void commitInTransaction(Map<TopicPartition, OffsetAndMetadata> offsets);

    void seekToBeginning(TopicPartition partition);

    Optional<OffsetAndMetadata> committed(TopicPartition partition);

    Set<TopicPartition> assignment();

    void close();
}
