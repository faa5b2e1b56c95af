package io.braid.broker.node.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.TestHttpClient;
import io.braid.broker.node.TestMoves;
import io.braid.broker.node.TestNode;
import io.braid.broker.node.Waits;
import io.braid.controller.Command;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.ErasureTarget;
import io.braid.image.TopicScope;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ErasedKeyFilterTest {
    private static final String TOPIC = "shop.orders";
    private static final byte[] KEY = "ann".getBytes(StandardCharsets.UTF_8);

    @Test
    void keyFiltersWithoutAnIndexHideErasedRecordsBeforeTheirRewrite(@TempDir Path data) throws Exception {
        try (TestNode node = TestNode.start(data, "shards.per.pool", "2");
                Admin admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all().get();
            admin.createTopics(List.of(new NewTopic("shop", Optional.empty(), Optional.empty())
                            .configs(Map.of("view.of", "shop."))))
                    .all()
                    .get();
            for (String value : List.of("old value", "new value")) {
                producer.send(new ProducerRecord<>(TOPIC, KEY, value.getBytes(StandardCharsets.UTF_8)))
                        .get();
            }

            eraseFirstRecordLater(new TestMoves(node));

            TestHttpClient http = new TestHttpClient(node.adminAddress());
            for (String topic : List.of(TOPIC, "shop")) {
                String all = "/v1/topics/" + topic + "/records?from=earliest";
                assertThat(http.get(all).text()).contains("old value");
                for (String key : List.of("ann", "an*")) {
                    assertThat(http.get(all + "&key=" + key).text())
                            .contains("new value")
                            .doesNotContain("old value");
                }
            }
        }
    }

    private static void eraseFirstRecordLater(TestMoves metadata) {
        Uuid id = metadata.image().topic(TOPIC).orElseThrow().id();
        Erasure erasure = new Erasure(
                new Erasure.Request(1, TopicScope.topic(TOPIC), 1, "", 0, Long.MAX_VALUE / 2),
                Erasure.Origin.LOCAL,
                Erasure.State.RUNNING,
                0,
                ErasedKeys.of(Uuid.ONE_UUID, List.of(KEY)),
                List.of(new ErasureTarget(ErasureTarget.Kind.KEYS, TOPIC, id, List.of(new ErasureTarget.End(0, 1)))),
                List.of());
        metadata.submit(new Command.AlterErasure(erasure, Optional.empty()));
        Waits.await("the broker has the erasure")
                .until(() -> metadata.image().erasures().get(1).isPresent());
    }
}
