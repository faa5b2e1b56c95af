package io.braid.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.broker.operator.OperatorApis;
import io.braid.image.config.TopicScope;
import io.braid.protocol.network.ProtocolClient;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterAll;

/**
 * A source node and a target node that the tests of a class share. Each test uses its own link, which copies the topics
 * that start with the link's name and a dot. A cluster holds at most 16 links.
 */
public abstract class MirrorFixture {
    public static TestNode source;
    public static TestNode target;
    public static Admin sourceAdmin;
    public static Admin targetAdmin;

    private static EventLoopGroup group;
    private static ProtocolClient operator;

    /** A subclass calls this method or {@link #use} before all its tests. */
    protected static void useDefaultNodes(Path data) throws Exception {
        use(
                TestNode.start(data.resolve("source")),
                TestNode.start(data.resolve("target"), "mirror.promotion.quiet.ms", "0"));
    }

    protected static void use(TestNode from, TestNode to) throws Exception {
        source = from;
        sourceAdmin = source.admin();
        group = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        useTarget(to);
    }

    protected static void restartTarget(Callable<TestNode> start) throws Exception {
        operator.close();
        targetAdmin.close();
        target.close();
        useTarget(start.call());
    }

    private static void useTarget(TestNode to) throws Exception {
        target = to;
        targetAdmin = target.admin();
        operator = ProtocolClient.connect("127.0.0.1", target.port(), OperatorApis.CATALOG, group)
                .get();
    }

    @AfterAll
    protected static void stopNodes() {
        operator.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        targetAdmin.close();
        sourceAdmin.close();
        target.close();
        source.close();
    }

    /** Sends an operator request to the target. */
    protected static <R> R call(ApiMessage request, Class<R> type) {
        return type.cast(operator.send(request.apiKey(), (short) 0, request, Duration.ofMinutes(1))
                .join());
    }

    protected static AlterMirrorResponse attempt(AlterMirrorRequest request) {
        return call(request, AlterMirrorResponse.class);
    }

    /** Sends a change that must succeed. */
    protected static AlterMirrorResponse alter(AlterMirrorRequest request) {
        AlterMirrorResponse response = attempt(request);
        assertThat(response.error()).as(response.message()).isEqualTo(Errors.NONE);
        return response;
    }

    protected static void createLink(String link) {
        alter(AlterMirrorRequest.create(link, source.bootstrap(), Map.of(), List.of(link + "."), 0));
    }

    protected static void createAtSource(String topic, int partitions, Map<String, String> configs) throws Exception {
        sourceAdmin
                .createTopics(List.of(new NewTopic(topic, partitions, (short) 1).configs(configs)))
                .all()
                .get();
        Waits.awaitLeaders(sourceAdmin, topic);
    }

    protected static MirrorStatus status(String link) {
        return call(new DescribeMirrorsRequest(link, 0, 100), DescribeMirrorsResponse.class)
                .links()
                .get(0);
    }

    protected static void awaitTopics(String link, int count) {
        Waits.await(link + " has " + count + " topics")
                .until(() -> status(link).topics().total() == count);
    }

    /** Promotes all topics of a link, waits until they are writable, and returns the report. */
    protected static List<String> promote(String link, boolean force) {
        long id = alter(AlterMirrorRequest.promote(link, TopicScope.ALL, force)).promotionId();
        return Waits.await(link + " is promoted")
                .until(
                        () -> status(link),
                        status -> status.promotion(id).orElseThrow().done())
                .promotion(id)
                .orElseThrow()
                .report();
    }
}
