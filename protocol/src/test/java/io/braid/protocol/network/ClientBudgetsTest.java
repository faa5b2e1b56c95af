package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.Frames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientBudgetsTest {
    private final SharedBudget frames = new SharedBudget("frames", 1 << 20, false);
    private final SharedBudget requests = new SharedBudget("requests", 1 << 20, false);
    private final SharedBudget responses = new SharedBudget("responses", 24 << 20, false);
    private final ServerConfig config =
            TestServer.defaultConfig().withBudgets(new ClientBudgets(frames, requests, responses));
    private final BlockingQueue<RequestContext> parked = new LinkedBlockingQueue<>();

    /** The first size exhausts the budget for decoded requests, the second one that for frames. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2000})
    void requestWaitsUntilEarlierRequestsReleaseTheirMemory(int nameBytes) throws Exception {
        int names = nameBytes == 0 ? 5000 : 300;
        SharedBudget scarce = nameBytes == 0 ? requests : frames;
        try (TestServer server = new TestServer(config, Frames.everything(), parked::add);
                RawClient first = server.connect();
                RawClient small = server.connect()) {
            RawClient second = server.connect();
            first.send(describeGroups(1, names, nameBytes));
            RequestContext holder = next();
            Thread sender = new Thread(() -> sendQuietly(second, describeGroups(2, names, nameBytes)));
            sender.start();
            TestServer.await("a waiting request", () -> scarce.rejections() > 0);
            small.send(describeGroups(3, 1, 1));
            assertThat(next().correlationId()).as("small requests never wait").isEqualTo(3);

            holder.reply(new DescribeGroupsResponseData());
            RequestContext waited = next();
            assertThat(waited.correlationId()).isEqualTo(2);
            sender.join();
            second.close();
            TestServer.await("the close", () -> server.closed.get() == 1);
            waited.close("abandoned");
            TestServer.await("the release", () -> frames.used() + requests.used() == 0);
        }
    }

    @Test
    void requestThatCanNeverFitClosesItsConnection() throws Exception {
        try (TestServer server = new TestServer(config, Frames.everything(), parked::add);
                RawClient client = server.connect()) {
            client.send(describeGroups(1, 100_000, 0));
            assertThat(client.receive()).isEmpty();
            assertThat(server.violations).singleElement().asString().contains("bytes of heap (requests)");
            TestServer.await("the release", () -> frames.used() + requests.used() == 0);
        }
    }

    @Test
    void connectionThatDoesNotReadIsClosedWhenAnotherResponseWaits() throws Exception {
        ServerConfig impatient = config.withTimeouts(Duration.ofMinutes(10), Duration.ofMillis(100));
        DescribeGroupsResponseData large = new DescribeGroupsResponseData()
                .setGroups(Collections.nCopies(
                        1000, new DescribeGroupsResponseData.DescribedGroup().setGroupId("g".repeat(20_000))));
        try (TestServer server = new TestServer(impatient, Frames.everything(), request -> request.reply(large));
                RawClient stalled = new RawClient(server.server.localAddress(), 4096);
                RawClient reader = server.connect()) {
            stalled.send(describeGroups(1, 0, 0));
            TestServer.await("the first response", () -> responses.used() > 0);
            reader.send(describeGroups(2, 0, 0));
            assertThat(reader.receive().orElseThrow().getInt()).isEqualTo(2);
            assertThat(server.violations).singleElement().asString().contains("other responses wait for memory");
            TestServer.await("the release", () -> responses.used() == 0);
        }
    }

    private RequestContext next() throws InterruptedException {
        RequestContext request = parked.poll(1, TimeUnit.MINUTES);
        assertThat(request).isNotNull();
        return request;
    }

    private static void sendQuietly(RawClient client, byte[] frame) {
        try {
            client.send(frame);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Builds a version 0 request whose group names consist of zero bytes. */
    private static byte[] describeGroups(int correlationId, int names, int nameBytes) {
        ByteBuffer frame = ByteBuffer.allocate(14 + names * (2 + nameBytes));
        frame.putShort(ApiKeys.DESCRIBE_GROUPS.id)
                .putShort((short) 0)
                .putInt(correlationId)
                .putShort((short) 0);
        frame.putInt(names);
        for (int i = 0; i < names; i++) {
            frame.putShort((short) nameBytes).position(frame.position() + nameBytes);
        }
        return frame.array();
    }
}
