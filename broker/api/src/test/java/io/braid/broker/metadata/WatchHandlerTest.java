package io.braid.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Authorizer;
import io.braid.broker.admin.Fixture;
import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.MetadataSource;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.watch.MetadataWatchRequest;
import io.braid.protocol.watch.MetadataWatchResponse;
import io.braid.protocol.watch.MetadataWatchResponse.Coverage;
import io.braid.protocol.watch.WatchApi;
import io.braid.quorum.session.ImageListener;
import io.netty.util.concurrent.DefaultEventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WatchHandlerTest {
    private static final int LONG_MS = 60_000;

    private final DefaultEventExecutor eventLoop = new DefaultEventExecutor();
    private final Fixture fixture = new Fixture();
    private ImageListener listener = (before, after) -> {};
    private final WatchHandler handler = new WatchHandler(
            new MetadataSource() {
                @Override
                public ClusterImage image() {
                    return fixture.image();
                }

                @Override
                public void onImage(ImageListener targets) {
                    listener = targets;
                }

                @Override
                public NodeRuntime runtime() {
                    return NodeRuntime.SYSTEM;
                }

                @Override
                public CompletableFuture<CommandResult> submit(Command command) {
                    throw new AssertionError("a watch must not submit commands");
                }
            },
            (Authorizer) (caller, operation, type, name) -> !name.equals("secret"),
            Runnable::run,
            GatewayView.NONE);
    private final ConnectionState connection = new ConnectionState(
            1,
            Fixture.LISTENER,
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
            Principal.ANONYMOUS,
            eventLoop);

    @AfterEach
    void stop() {
        var unused = eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    private CompletableFuture<MetadataWatchResponse> watch(
            long after, int waitMs, List<String> known, List<String> added) throws Exception {
        return watch(new MetadataWatchRequest(after, waitMs, known, added));
    }

    private MetadataWatchResponse changes(long after, String prefix) throws Exception {
        return get(
                watch(new MetadataWatchRequest(after, LONG_MS, List.of(), List.of()).withPrefix(Optional.of(prefix))));
    }

    private CompletableFuture<MetadataWatchResponse> watch(MetadataWatchRequest request) throws Exception {
        CompletableFuture<MetadataWatchResponse> reply = new CompletableFuture<>();
        Fixture.Replies sink = new Fixture.Replies();
        RequestContext ctx = new RequestContext(
                connection, WatchApi.KEY, WatchApi.VERSION, "test", request, new io.braid.protocol.network.ReplySink() {
                    @Override
                    public void reply(RequestContext of, org.apache.kafka.common.protocol.ApiMessage response) {
                        reply.complete(overTheWire((MetadataWatchResponse) response));
                    }

                    @Override
                    public void replyNothing(RequestContext of) {
                        sink.replyNothing(of);
                    }

                    @Override
                    public void close(RequestContext of, String reason) {
                        sink.close(of, reason);
                    }
                });
        eventLoop.submit(() -> handler.handle(ctx)).get(10, TimeUnit.SECONDS);
        return reply;
    }

    private static MetadataWatchResponse overTheWire(MetadataWatchResponse response) {
        ByteBuffer bytes =
                MessageUtil.toByteBufferAccessor(response, WatchApi.VERSION).buffer();
        MetadataWatchResponse read = new MetadataWatchResponse();
        read.read(new ByteBufferAccessor(bytes), WatchApi.VERSION);
        assertThat(bytes.hasRemaining()).isFalse();
        return read;
    }

    /** Creates a topic and publishes the image, as a broker's session does. */
    private void create(String name, int partitions) {
        ClusterImage before = fixture.image();
        fixture.create(name, partitions);
        listener.onImage(before, fixture.image());
    }

    private static MetadataWatchResponse get(CompletableFuture<MetadataWatchResponse> response) throws Exception {
        return response.get(10, TimeUnit.SECONDS);
    }

    @Test
    void clientWithoutVersionReceivesAllItsTopicsImmediately() throws Exception {
        create("big", 1_000_000);
        create("other", 3);

        MetadataWatchResponse response = get(watch(-1, LONG_MS, List.of(), List.of("big", "missing", "secret")));

        assertThat(response.full()).isTrue();
        assertThat(response.version()).isEqualTo(fixture.image().version());
        assertThat(response.brokers())
                .extracting(MetadataWatchResponse.Broker::host)
                .containsExactly("broker-1");
        assertThat(response.topics())
                .extracting(MetadataWatchResponse.Topic::name, MetadataWatchResponse.Topic::error)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple("big", Errors.NONE),
                        org.assertj.core.groups.Tuple.tuple("missing", Errors.UNKNOWN_TOPIC_OR_PARTITION),
                        org.assertj.core.groups.Tuple.tuple("secret", Errors.TOPIC_AUTHORIZATION_FAILED));
        assertThat(response.topics().get(0).partitionCount()).isEqualTo(1_000_000);
        assertThat(response.shards()).isNotEmpty().allMatch(shard -> shard.leader() == Fixture.NODE);
        assertThat(MessageUtil.toByteBufferAccessor(response, WatchApi.VERSION)
                        .buffer()
                        .remaining())
                .as("bytes for a million partitions")
                .isLessThan(1024);
    }

    @Test
    void watchWaitsUntilItsTopicsChange() throws Exception {
        create("mine", 3);
        long version = fixture.image().version();
        CompletableFuture<MetadataWatchResponse> mine = watch(version, LONG_MS, List.of("mine", "next"), List.of());
        assertThat(handler.waiting()).isEqualTo(1);

        create("foreign", 3);
        assertThat(eventLoop.submit(mine::isDone).get()).isFalse();
        create("next", 5);

        MetadataWatchResponse response = get(mine);
        assertThat(response.full()).isFalse();
        assertThat(response.topics())
                .extracting(MetadataWatchResponse.Topic::name)
                .containsExactly("next");
        assertThat(response.brokers()).isEmpty();
        assertThat(response.version()).isEqualTo(fixture.image().version());
        assertThat(handler.waiting()).isZero();
    }

    @Test
    void earlierChangesAreReturnedImmediately() throws Exception {
        create("mine", 3);
        long version = fixture.image().version();
        create("next", 5);

        MetadataWatchResponse response = get(watch(version, LONG_MS, List.of("mine", "next"), List.of()));

        assertThat(response.full()).isFalse();
        assertThat(response.topics())
                .extracting(MetadataWatchResponse.Topic::name)
                .containsExactly("next");
    }

    @Test
    void onlyShardsOfWatchedTopicsAreReturned() throws Exception {
        create("one", 1);
        create("all", 1_000);
        ClusterImage image = fixture.image();

        MetadataWatchResponse one = get(watch(-1, LONG_MS, List.of(), List.of("one")));
        MetadataWatchResponse all = get(watch(-1, LONG_MS, List.of(), List.of("all")));

        assertThat(one.shards())
                .extracting(MetadataWatchResponse.Shard::id)
                .containsExactly(image.topic("one").orElseThrow().shardOf(0));
        assertThat(all.shards()).hasSameSizeAs(image.shards());
    }

    @Test
    void removedBrokerIsReportedWithShardsItLed() throws Exception {
        create("one", 1);
        ClusterImage before = fixture.image();
        CompletableFuture<MetadataWatchResponse> waiting = watch(before.version(), LONG_MS, List.of("one"), List.of());

        fixture.controller.apply(new Command.FenceBroker(
                Fixture.NODE, before.broker(Fixture.NODE).orElseThrow().epoch()));
        listener.onImage(before, fixture.image());

        MetadataWatchResponse response = get(waiting);
        assertThat(response.full()).isFalse();
        assertThat(response.brokers()).isEmpty();
        assertThat(response.removedBrokers()).containsExactly(Fixture.NODE);
        assertThat(response.topics()).isEmpty();
        assertThat(response.shards())
                .extracting(MetadataWatchResponse.Shard::id, MetadataWatchResponse.Shard::leader)
                .containsExactly(org.assertj.core.groups.Tuple.tuple(
                        before.topic("one").orElseThrow().shardOf(0), -1));
    }

    @Test
    void secondWatchCompletesFirst() throws Exception {
        create("mine", 3);
        create("more", 3);
        long version = fixture.image().version();
        CompletableFuture<MetadataWatchResponse> first = watch(version, LONG_MS, List.of("mine"), List.of());

        CompletableFuture<MetadataWatchResponse> second = watch(version, LONG_MS, List.of("mine"), List.of("more"));

        assertThat(get(first).topics()).isEmpty();
        assertThat(get(second).topics())
                .extracting(MetadataWatchResponse.Topic::name)
                .containsExactly("more");
        assertThat(get(second).shards()).isNotEmpty();
    }

    @Test
    void watchTimesOut() throws Exception {
        create("mine", 3);
        long version = fixture.image().version();

        assertThat(get(watch(version, 20, List.of("mine"), List.of())).version())
                .isEqualTo(version);
        assertThat(get(watch(version + 5, 20, List.of("mine"), List.of())).version())
                .as("a client that is ahead")
                .isEqualTo(version);
        CompletableFuture<MetadataWatchResponse> last = watch(version, LONG_MS, List.of("mine"), List.of());
        handler.stop();
        assertThat(get(last).topics()).isEmpty();
    }

    @Test
    void rejectsOutOfRangeRequests() throws Exception {
        assertThat(get(watch(-2, 0, List.of(), List.of())).error()).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(get(watch(0, -1, List.of(), List.of())).error()).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(get(watch(0, 0, List.of("x".repeat(250)), List.of())).error())
                .isEqualTo(Errors.INVALID_REQUEST);
        List<String> many = java.util.Collections.nCopies(WatchApi.MAX_TOPICS + 1, "t");
        assertThat(get(watch(0, 0, many, List.of())).error()).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void clientWithTooOldVersionReceivesFullState() throws Exception {
        create("mine", 3);
        long version = fixture.image().version();
        for (int i = 0; i <= WatchHistory.MAX_CHANGES; i++) {
            create("t-" + i, 1);
        }

        MetadataWatchResponse response = get(watch(version, LONG_MS, List.of("mine"), List.of()));

        assertThat(response.full()).isTrue();
        assertThat(response.topics())
                .extracting(MetadataWatchResponse.Topic::name)
                .containsExactly("mine");
    }

    @Test
    void brokerThatWasFencedOnlyInSkippedVersionIsReported() throws Exception {
        ClusterImage before = fixture.image();
        long epoch = before.broker(Fixture.NODE).orElseThrow().epoch();
        fixture.controller.apply(new Command.FenceBroker(Fixture.NODE, epoch));
        long skipped = fixture.image().version();
        fixture.controller.apply(new Command.UnfenceBroker(Fixture.NODE, epoch));
        listener.onImage(before, fixture.image());

        MetadataWatchResponse response = get(watch(skipped, 0, List.of(), List.of()));

        assertThat(response.brokers())
                .extracting(MetadataWatchResponse.Broker::id)
                .containsExactly(Fixture.NODE);
    }

    @Test
    void topicThatExistedOnlyInSkippedVersionIsReportedAsDeleted() throws Exception {
        ClusterImage before = fixture.image();
        ImageListener history = listener;
        listener = (previous, next) -> {};
        create("brief", 1);
        long skipped = fixture.image().version();
        var topic = fixture.image().topic("brief").orElseThrow();
        fixture.controller.apply(new Command.DeleteTopics(List.of(new Command.TopicRef(topic.name(), topic.id()))));
        history.onImage(before, fixture.image());

        MetadataWatchResponse response = get(watch(skipped, 0, List.of("brief"), List.of()));

        assertThat(response.topics())
                .extracting(MetadataWatchResponse.Topic::error)
                .containsExactly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(get(watch(before.version(), 0, List.of("brief"), List.of())).topics())
                .isEmpty();
        assertThat(response.full()).isFalse();
    }

    @Test
    void prefixReturnsVisibleChangesWithoutWaiting() throws Exception {
        create("sensor-1", 1);
        long version = fixture.image().version();
        List.of("sensor-2", "secret", "other").forEach(name -> create(name, 1));

        MetadataWatchResponse response = changes(version, "se");

        assertThat(response.coverage()).isEqualTo(Coverage.COMPLETE);
        assertThat(response.changed()).containsExactly("sensor-2");
        assertThat(changes(response.version(), "").changed()).isEmpty();
        assertThat(changes(version, "x".repeat(250)).error()).isEqualTo(Errors.INVALID_REQUEST);
    }

    @Test
    void changesAreLostIfTooOldTooManyOrAfterSkippedVersion() throws Exception {
        ClusterImage before = fixture.image();
        for (int i = 0; i < WatchResponses.MAX_CHANGED_BYTES / 240; i++) {
            fixture.create("x".repeat(240) + i, 1);
        }
        listener.onImage(before, fixture.image());

        assertThat(changes(before.version(), "y").coverage()).isEqualTo(Coverage.COMPLETE);
        assertThat(changes(before.version(), "x").coverage()).isEqualTo(Coverage.LOST);
        assertThat(changes(before.version() - 1, "y").coverage()).isEqualTo(Coverage.LOST);
        assertThat(changes(before.version() + 1, "y").coverage()).isEqualTo(Coverage.LOST);
    }
}
