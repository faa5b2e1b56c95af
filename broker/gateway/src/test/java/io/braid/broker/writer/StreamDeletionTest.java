package io.braid.broker.writer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.access.Caller;
import io.braid.broker.data.Sender;
import io.braid.broker.gateway.InternalRequests;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicImage;
import io.braid.image.config.Configs;
import io.braid.image.placement.Placement;
import io.braid.image.placement.Placements;
import io.braid.image.placement.PoolClass;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.RequestHandler;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The deletion of a stream whose leader is another broker, with an injected clock. */
class StreamDeletionTest implements MetadataSource, StreamStore.Node {
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private boolean reachable = true;
    private int leader = 2;
    private Errors atLeader = Errors.NONE;
    private CompletableFuture<Boolean> deletion;

    @BeforeEach
    void deleteWhileTheLeaderStillHasTheTopic() {
        loop.freezeTime();
        DeleteTopicsResponseData deleted = new DeleteTopicsResponseData();
        deleted.responses().add(new DeleteTopicsResponseData.DeletableTopicResult().setName("chat"));
        SharedWriter writer = new SharedWriter(
                new InternalRequests(request -> request.reply(deleted)),
                null,
                this::image,
                CompletableFuture::new,
                CompletableFuture::new,
                Runnable::run);
        Caller caller = new Caller(
                Principal.ANONYMOUS, "HTTP", new InetSocketAddress(InetAddress.getLoopbackAddress(), 1), "http");
        deletion = new StreamStore(writer, this, (user, operation, type, name) -> true, Runnable::run, this)
                .delete(new Sender(caller, loop.eventLoop(), pauseMs -> {}, () -> false), "chat");
        advance(9_000);
        assertThat(deletion).isNotDone();
    }

    @Test
    void succeedsOnceTheLeaderConfirmsIt() {
        atLeader = Errors.UNKNOWN_TOPIC_ID;
        advance(100);
        assertThat(deletion).isCompletedWithValue(true);
    }

    @Test
    void takesNoOtherErrorForAConfirmation() {
        atLeader = Errors.TOPIC_AUTHORIZATION_FAILED;
        advance(100);
        assertThat(deletion).isNotDone();
    }

    @Test
    void succeedsOnceAnUnreachableBrokerNoLongerLeads() {
        reachable = false;
        advance(100);
        assertThat(deletion).isNotDone();
        leader = ShardImage.NO_LEADER;
        advance(100);
        assertThat(deletion).isCompletedWithValue(true);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failsAndStopsPollingWithoutAConfirmation(boolean responds) {
        reachable = responds;
        advance(1_100);
        assertThatThrownBy(() -> deletion.getNow(null))
                .hasCauseInstanceOf(BrokerNotAvailableException.class)
                .hasMessageContaining("may still accept appends");
        assertThat(loop.runScheduledPendingTasks()).isEqualTo(-1);
    }

    private void advance(int ms) {
        for (int i = 0; i < ms; i++) {
            loop.runPendingTasks();
            loop.advanceTimeBy(1, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public RequestHandler broker(int id) {
        MetadataResponseData response = new MetadataResponseData();
        response.topics().add(new MetadataResponseData.MetadataResponseTopic().setErrorCode(atLeader.code()));
        return reachable ? request -> request.reply(response) : request -> request.close("no response");
    }

    @Override
    public ClusterImage image() {
        TopicImage topic = new TopicImage(
                new Uuid(1, 1), "chat", 1, false, Placements.of(new Placement(0, 0, 0, 1, 1)), Configs.EMPTY);
        ShardImage shard = new ShardImage(ShardImage.id(0, 0), List.of(2), List.of(2), leader, 5, 0, 1);
        return ClusterImage.EMPTY.apply(
                1,
                List.of(
                        new MetadataRecord.PoolCreated(0, PoolClass.ORDINARY, 1, false),
                        new MetadataRecord.ShardChanged(shard),
                        new MetadataRecord.TopicCreated(topic)));
    }

    @Override
    public NodeRuntime runtime() {
        NodeRuntime real = NodeRuntime.SYSTEM;
        return new NodeRuntime(
                real.clock(),
                real.random(),
                real.fastRandom(),
                loop.eventLoop(),
                real.threads(),
                real.loopThreads(),
                real.transport());
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<?> deleteExpired(TopicImage topic) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Optional<String> expiresBefore(String topic, Map<String, String> configs, long lifetimeMs) {
        return Optional.empty();
    }

    @Override
    public boolean hasSizeLimit(String topic) {
        return false;
    }
}
