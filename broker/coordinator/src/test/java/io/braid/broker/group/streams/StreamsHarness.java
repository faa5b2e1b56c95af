package io.braid.broker.group.streams;

import io.braid.broker.group.DecisionContext;
import io.braid.broker.group.RequestInfo;
import io.braid.broker.group.consumer.ConsumerGroupConfig;
import io.braid.broker.group.consumer.GroupHarness;
import io.braid.broker.group.streams.StreamsProtocol.HeartbeatResult;
import io.braid.controller.MetadataVersion;
import io.braid.image.MetadataRecord.ConfigsChanged;
import io.braid.image.MetadataRecord.MetadataVersionRaised;
import io.braid.image.config.Configs;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;

/** Drives a core with one streams group. */
final class StreamsHarness {
    static final int SESSION_MS = 45_000;

    final GroupHarness core = new GroupHarness(
            ConsumerGroupConfig.DEFAULT, new StreamsGroupConfig(SESSION_MS, 5000, image -> 0, 0, 0, 100).protocol());

    /** The topics that the last heartbeat asked the handler to create. */
    List<CreatableTopic> toCreate = List.of();

    StreamsHarness() {
        core.metadata(new MetadataVersionRaised(MetadataVersion.LATEST));
    }

    void createWordCountTopics(int partitions) {
        List.of("lines", "words", "counts").forEach(name -> core.createTopic(name, partitions));
    }

    void configure(String key, int value) {
        core.metadata(new ConfigsChanged(
                ConfigResource.Type.GROUP.id(), GroupHarness.GROUP, Configs.of(Map.of(key, Integer.toString(value)))));
    }

    StreamsGroupHeartbeatResponseData send(StreamsGroupHeartbeatRequestData request) {
        RequestInfo from = new RequestInfo("client", "/127.0.0.1", (short) 0);
        HeartbeatResult result =
                decide(context -> StreamsProtocol.heartbeat(context, CheckedHeartbeat.of(request), from));
        toCreate = result.topicsToCreate();
        return result.response();
    }

    <R> R decide(Function<DecisionContext, R> decision) {
        return core.<R>call((context, reply) -> context.respond(reply, decision.apply(context)));
    }

    StreamsGroup group() {
        return (StreamsGroup) core.core().groups().iterator().next();
    }
}
