package io.braid.broker.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.http.api.AllowedOrigins;
import io.braid.broker.http.api.ApplicationApi;
import io.braid.broker.http.api.Dispatcher;
import io.braid.broker.http.api.HttpAuthenticator;
import io.braid.broker.http.api.Route;
import io.braid.protocol.network.DescriptorBudget;
import io.braid.protocol.network.ListenerSecurity;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.network.TlsTurns;
import io.netty.buffer.Unpooled;
import io.netty.channel.DefaultChannelId;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs a request of the stream listener on a simulated clock. */
class SlowClientsTest {
    private final Dispatcher dispatcher = new Dispatcher(null, null, Executors.newSingleThreadExecutor());
    private final EmbeddedChannel channel =
            new EmbeddedChannel(new EmbeddedChannel(), DefaultChannelId.newInstance(), false, false) {
                @Override
                protected SocketAddress remoteAddress0() {
                    return new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
                }
            };

    @BeforeEach
    void connect() throws Exception {
        List<Route> routes = List.of(
                route(
                        "count",
                        call -> call.content()
                                .get()
                                .thenApply(body -> Response.json(Map.of("bytes", body.available())))),
                route("hang", call -> call.content().get().thenCompose(body -> new CompletableFuture<>())),
                route("poll", call -> call.longPoll().get().thenApply(lost -> Response.json(Map.of()))));
        ApplicationApi api = new ApplicationApi(
                routes,
                dispatcher,
                new AllowedOrigins(List.of(), List.of()),
                new ApplicationApi.Logins(new HttpAuthenticator(false, false, null), Optional.empty(), null),
                1 << 20,
                SharedBudget.UNLIMITED,
                status -> {});
        HttpPort port = new HttpPort(
                true, api, ListenerSecurity.NONE, new TlsTurns(), Duration.ofSeconds(75), new DateHeader(() -> 0));
        channel.pipeline()
                .addLast(new HttpConnection(channel, port, OpenConnections.ofStreams(1 << 20, new DescriptorBudget())));
        channel.register();
        channel.freezeTime();
    }

    private static Route route(String name, Route.Handler handler) {
        return new Route("POST", "/v1/stream/" + name, Set.of(), handler, query -> true);
    }

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
        dispatcher.close();
    }

    private void post(String name) {
        channel.writeInbound(new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/v1/stream/" + name));
    }

    private void sendOneBytePerMinute(int minutes) {
        for (int i = 0; i < minutes; i++) {
            pass(60);
            channel.writeInbound(new DefaultHttpContent(Unpooled.wrappedBuffer(new byte[1])));
        }
        channel.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);
    }

    private void pass(int seconds) {
        channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
        channel.runPendingTasks();
    }

    private String response() {
        channel.runPendingTasks();
        FullHttpResponse response = channel.readOutbound();
        return response == null
                ? ""
                : response.status().code() + " " + response.content().toString(ISO_8859_1);
    }

    @Test
    void bodyMayTakeAnyTimeWhileItKeepsArriving() {
        post("count");
        sendOneBytePerMinute(10);

        assertThat(response()).isEqualTo("200 {\"bytes\":10}\n");
    }

    @Test
    void timeoutStartsAfterTheBody() {
        post("hang");
        sendOneBytePerMinute(2);

        pass(44);
        assertThat(response()).isEmpty();
        pass(2);
        assertThat(response()).startsWith("504 ");
    }

    @Test
    void silentUploadIsClosed() {
        post("count");

        pass(75);
        pass(1);

        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void stopRespondsToLongPolls() {
        post("poll");
        assertThat(response()).isEmpty();

        dispatcher.close();

        assertThat(response()).startsWith("503 ").contains("shutting down");
    }
}
