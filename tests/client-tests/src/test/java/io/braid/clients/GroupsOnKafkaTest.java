package io.braid.clients;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Consumer groups on Apache Kafka 4.3.1. */
@Tag("release")
class GroupsOnKafkaTest extends GroupsTest {
    @TempDir
    static Path directory;

    private static KafkaServer server;

    @BeforeAll
    static void start() throws Exception {
        server = KafkaServer.start(
                directory,
                "group.min.session.timeout.ms=500",
                "group.consumer.min.session.timeout.ms=1000",
                "group.consumer.session.timeout.ms=1500");
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    String bootstrap() {
        return server.bootstrap();
    }
}
