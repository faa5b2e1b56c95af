package io.braid.broker.node.replication;

import io.braid.broker.node.NodeProcess;
import io.braid.broker.node.NumberedRecords;
import io.braid.broker.node.Ports;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a node while an idempotent producer writes. Every acknowledged record must be stored exactly once,
 * at the acknowledged offset and in order. Use {@code -Dbraid.kill.rounds=30} for a long run.
 */
@Timeout(900)
@Tag("smoke")
class KillTest {
    private static final int ROUNDS = Integer.getInteger("braid.kill.rounds", 3);
    private static final int PARTITIONS = 1000;
    private static final int ACKS_A_ROUND = 5_000;
    private static final String TOPIC = "t";

    @TempDir
    Path data;

    @Test
    void everyAcknowledgedRecordIsStoredExactlyOnceAndInOrderAfterKills() throws Exception {
        int port = Ports.freePort();
        String listener = "PLAINTEXT://127.0.0.1:" + port;
        Properties client = NumberedRecords.resilientClient("127.0.0.1:" + port);

        NodeProcess node = NodeProcess.start(data, "listeners", listener);
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic(TOPIC, Optional.of(PARTITIONS), Optional.empty())))
                    .all()
                    .get();
        }
        List<Long> readyMs = new ArrayList<>();
        try (NumberedRecords records = new NumberedRecords(client, TOPIC, PARTITIONS, 100)) {
            records.start();
            for (int round = 1; round <= ROUNDS; round++) {
                records.awaitAcks((long) round * ACKS_A_ROUND);
                node.kill();
                node = NodeProcess.start(data, "listeners", listener);
                readyMs.add(node.readyMs());
            }
            records.awaitAcks((long) (ROUNDS + 1) * ACKS_A_ROUND);
            records.finish();
            System.out.println("ready after kill, ms: " + readyMs);
            records.check(client);
        }
        node.close();
    }
}
