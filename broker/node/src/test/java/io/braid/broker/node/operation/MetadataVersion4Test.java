package io.braid.broker.node.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.ReleasedData;
import io.braid.broker.node.TestNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a node on data in the formats of metadata.version 4: groups of both protocols and their offsets in Kafka's
 * layout, and the controller's files alongside its Raft log.
 */
@Timeout(180)
class MetadataVersion4Test {
    @TempDir
    Path data;

    @Test
    void groupsOfBothProtocolsAndTheirOffsetsAreLoaded() throws Exception {
        ReleasedData.unpack("metadata-version-4-node.zip", data);
        for (int start = 0; start < 2; start++) {
            try (TestNode node = TestNode.start(data);
                    Admin admin = node.admin()) {
                Map<String, GroupType> types = admin.listGroups().all().get().stream()
                        .collect(Collectors.toMap(
                                GroupListing::groupId, group -> group.type().orElseThrow()));
                assertThat(types)
                        .isEqualTo(
                                Map.of("classic-readers", GroupType.CLASSIC, "consumer-readers", GroupType.CONSUMER));
                for (String protocol : new String[] {"classic", "consumer"}) {
                    Map<TopicPartition, OffsetAndMetadata> committed = admin.listConsumerGroupOffsets(
                                    protocol + "-readers")
                            .partitionsToOffsetAndMetadata()
                            .get();
                    assertThat(committed).hasSize(3);
                    committed.forEach((partition, offset) -> {
                        assertThat(offset.offset()).isEqualTo(partition.partition() + 4);
                        assertThat(offset.leaderEpoch()).contains(0);
                        assertThat(offset.metadata()).isEqualTo(protocol + " äö " + partition.partition());
                    });
                }
            }
        }
    }
}
