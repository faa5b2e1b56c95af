package io.braid.broker.queue.deadletter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.config.NodeConfig;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeadLetterPolicyTest {
    @ParameterizedTest
    @CsvSource({
        "letters,retention.ms,-1,does not start with dlq.",
        "dlq.missing,retention.ms,-1,does not exist",
        "dlq.jobs,retention.ms,-1,does not accept dead letters",
        "dlq.jobs,cleanup.policy,compact,is compacted",
        "dlq.jobs,key.partitioner,crc32,has key.partitioner",
        "dlq.jobs,view.of,other.,is a view"
    })
    void unusableTopicIsRejectedWithTheReason(String name, String key, String value, String problem) throws Exception {
        DeadLetterPolicy policy = policyWithTopic(key, value);

        assertThatThrownBy(() ->
                        policy.resolve(name, Principal.ANONYMOUS, created -> {}).join())
                .hasCauseInstanceOf(ApiException.class)
                .hasMessageContaining(name + " " + problem);
    }

    @Test
    void topicThatOptsInIsAccepted() throws Exception {
        assertThat(policyWithTopic("errors.deadletterqueue.group.enable", "true")
                        .resolve("dlq.jobs", Principal.ANONYMOUS, created -> {}))
                .isCompleted();
    }

    private static DeadLetterPolicy policyWithTopic(String key, String value) throws Exception {
        Placements placements = Placements.of(List.of(new Placement(0, 0, 0, 1, 1)));
        ClusterImage image = ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.ClusterCreated("cluster", MetadataVersion.LATEST),
                        new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, false),
                        new MetadataRecord.ShardChanged(
                                new ShardImage(ShardImage.id(0, 0), List.of(1), List.of(1), 1, 5, 0, 1)),
                        new MetadataRecord.TopicCreated(new TopicImage(
                                new Uuid(7, 7), "dlq.jobs", 2, false, placements, Configs.of(Map.of(key, value))))));
        return new DeadLetterPolicy(NodeConfig.parse(Map.of()), new FixedMetadata(image));
    }

    private record FixedMetadata(ClusterImage image) implements MetadataSource {
        @Override
        public NodeRuntime runtime() {
            return NodeRuntime.SYSTEM;
        }

        @Override
        public CompletableFuture<CommandResult> submit(Command command) {
            throw new AssertionError("auto-creation is off by default");
        }
    }
}
