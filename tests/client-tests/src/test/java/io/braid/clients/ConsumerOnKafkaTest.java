package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The consumer on Apache Kafka 4.3.1. */
@Tag("release")
class ConsumerOnKafkaTest extends ConsumerContract {
    @TempDir
    static Path directory;

    private static KafkaServer server;

    @BeforeAll
    static void start() throws Exception {
        server = KafkaServer.start(directory);
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void topicThatBraidWouldScanIsFetchedByPartition() throws Exception {
        createAndFill("unscannable", 4, 100);
        try (var consumer = builder().scanThreshold(1).group("unscannable").build()) {
            consumer.subscribe(List.of("unscannable"));
            assertInOrder(read(consumer, 100), 4, 0, 100);
            consumer.commit();
            assertThat(consumer.committed(partitions("unscannable", 4)).values())
                    .extracting(OffsetAndMetadata::offset)
                    .containsExactly(25L, 25L, 25L, 25L);
        }
    }

    @Override
    String bootstrap() {
        return server.bootstrap();
    }
}
