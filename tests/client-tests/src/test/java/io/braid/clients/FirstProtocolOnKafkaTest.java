package io.braid.clients;

import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Transactions on Apache Kafka 4.3.1 at the feature level of older releases, which support only the first protocol. */
@Tag("release")
class FirstProtocolOnKafkaTest extends TransactionContract {
    @TempDir
    static Path directory;

    private static KafkaServer server;

    @BeforeAll
    static void start() throws Exception {
        server = KafkaServer.start(directory, TransactionsOnKafkaTest.SETTINGS);
        Properties p = new Properties();
        p.put("bootstrap.servers", server.bootstrap());
        try (Admin admin = Admin.create(p)) {
            FeatureUpdate first = new FeatureUpdate((short) 1, FeatureUpdate.UpgradeType.SAFE_DOWNGRADE);
            admin.updateFeatures(Map.of("transaction.version", first), new UpdateFeaturesOptions())
                    .all()
                    .get();
        }
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Override
    String bootstrap() {
        return server.bootstrap();
    }

    @Override
    boolean secondProtocol() {
        return false;
    }
}
