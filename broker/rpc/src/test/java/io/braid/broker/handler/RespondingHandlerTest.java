package io.braid.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.access.Caller;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class RespondingHandlerTest implements ReplySink {
    private final List<Object> outcomes = new ArrayList<>();

    private record Handler(Executor executor, Supplier<CompletableFuture<HeartbeatResponseData>> work)
            implements RespondingHandler<HeartbeatRequestData, HeartbeatResponseData> {
        @Override
        public CompletableFuture<HeartbeatResponseData> respond(
                Caller caller, short version, HeartbeatRequestData request) {
            return work.get();
        }

        @Override
        public HeartbeatResponseData failure(short version, HeartbeatRequestData request, Errors error) {
            return new HeartbeatResponseData().setErrorCode(error.code());
        }

        @Override
        public Executor executorFor(short version, HeartbeatRequestData request) {
            return executor;
        }
    }

    static List<Arguments> failures() {
        return List.of(
                Arguments.of(new TimeoutException(), Errors.REQUEST_TIMED_OUT),
                Arguments.of(new RejectedExecutionException(), Errors.REQUEST_TIMED_OUT),
                Arguments.of(Errors.NOT_COORDINATOR.exception(), Errors.NOT_COORDINATOR),
                Arguments.of(new IllegalStateException("scripted bug"), Errors.UNKNOWN_SERVER_ERROR));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void onlyABugBecomesAServerError(Exception failure, Errors error) {
        handle(new Handler(Runnable::run, () -> CompletableFuture.failedFuture(failure)));
        handle(new Handler(Runnable::run, () -> {
            throw new CompletionException(failure);
        }));

        assertThat(outcomes).containsExactly(error, error);
    }

    @Test
    void requestThatCannotStartClosesItsConnection() {
        Executor full = task -> {
            throw new RejectedExecutionException();
        };

        handle(new Handler(full, CompletableFuture::new));

        assertThat(outcomes).containsExactly("too many large requests in flight");
    }

    private void handle(Handler handler) {
        var connection = new ConnectionState(
                1,
                "PLAINTEXT",
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                Principal.ANONYMOUS,
                new EmbeddedChannel().eventLoop());
        handler.handle(new RequestContext(
                connection, ApiKeys.HEARTBEAT.id, (short) 4, "test", new HeartbeatRequestData(), 0, this));
    }

    @Override
    public void reply(RequestContext request, ApiMessage response) {
        outcomes.add(Errors.forCode(((HeartbeatResponseData) response).errorCode()));
    }

    @Override
    public void replyNothing(RequestContext request) {
        outcomes.add("nothing");
    }

    @Override
    public void close(RequestContext request, String reason) {
        outcomes.add(reason);
    }
}
