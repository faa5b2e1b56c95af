package io.braid.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.mirror.sync.SyncNote;
import io.braid.broker.node.TestNode;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MirrorPlanTest {
    @Test
    void planCoversThePrefixesAndReportsDifferencesAndConflicts(@TempDir Path data) throws Exception {
        try (TestNode node = TestNode.start(data, "log.retention.ms", "-1");
                Admin admin = node.admin();
                var producer = node.producer()) {
            admin.createTopics(List.of(
                            new NewTopic("eu.orders", 2, (short) 1).configs(Map.of("segment.jitter.ms", "5")),
                            new NewTopic("us.orders", 1, (short) 1)))
                    .all()
                    .get();
            producer.send(new ProducerRecord<>("eu.orders", new byte[10])).get();
            admin.alterConsumerGroupOffsets("g", Map.of(new TopicPartition("eu.orders", 0), new OffsetAndMetadata(0)))
                    .all()
                    .get();
            MirrorSource source = new MirrorSource(node.bootstrap(), SecretSettings.NONE, "");
            MirrorLink link = MirrorLink.of(Uuid.ZERO_UUID, "plan", source, List.of("eu."), MirrorLink.UNLIMITED);
            List<Map<String, Object>> topics = new ArrayList<>();

            MirrorPlan plan = new MirrorPlan(link, admin, Optional.empty());
            assertThat(plan.read(topics::add))
                    .containsAllEntriesOf(Map.of("topics", 1, "partitions", 2L, "records", 1L, "groups", 1));
            assertThat(topics)
                    .singleElement()
                    .extracting(topic -> topic.get("settings"))
                    .isEqualTo(Map.of("segment.jitter.ms", "5", "retention.ms", "-1"));
            assertThat(plan.notes()).extracting(SyncNote::subject).containsExactly("segment.jitter.ms=5");

            MirrorPlan conflicting = new MirrorPlan(link, admin, Optional.of(admin));
            assertThat(conflicting.read(topics::add)).containsEntry("topics", 0);
            assertThat(conflicting.notes())
                    .extracting(SyncNote::text)
                    .anyMatch(note -> note.startsWith("topic eu.orders: already exists"));
        }
    }
}
