package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command;
import io.braid.controller.LocalController;
import io.braid.controller.NewTopic;
import io.braid.controller.PoolPolicy;
import io.braid.image.ClusterImage;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The durability of the transaction coordinator's log. */
class TransactionServiceTest {
    @ParameterizedTest
    @CsvSource({"3, false, 1, 2", "3, false, 3, 3", "2, false, 1, 1", "3, true, 1, 1"})
    void threeReplicasRequireTwoInSyncUnlessTheTopicOverridesIt(
            int replicas, boolean setOnTopic, int configured, int required) {
        LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "broker-1", 9092);
        controller.addBroker(2, "PLAINTEXT", "broker-2", 9092);
        controller.addBroker(3, "PLAINTEXT", "broker-3", 9092);
        Map<String, String> configs =
                setOnTopic ? Map.of("min.insync.replicas", Integer.toString(configured)) : Map.of();
        controller.apply(new Command.CreateTopics(
                List.of(NewTopic.of(new Uuid(1, 2), "t", 1, replicas, configs)), PoolPolicy.DEFAULT, false));
        ClusterImage image = controller.image();

        assertThat(TransactionService.minInSyncReplicas(image, image.topic("t").orElseThrow(), configured))
                .isEqualTo(required);
    }
}
