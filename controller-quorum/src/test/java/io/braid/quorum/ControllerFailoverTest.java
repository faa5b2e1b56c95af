package io.braid.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.CommandResult;
import io.braid.quorum.message.BrokerHeartbeatRequest.DiskState;
import io.braid.quorum.raft.TestQuorum;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.SessionConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ControllerFailoverTest {
    private static final Duration NEVER = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    /** Drops the requests and responses of the controller whose id is in {@code silent}. */
    private record Silenceable(ControllerChannel real, AtomicInteger silent) implements ControllerChannel {
        @Override
        public CompletableFuture<ApiMessage> send(ApiMessage request, Duration timeout) {
            return unlessSilent(request)
                    .thenCompose(sent -> real.send(sent, timeout))
                    .thenCompose(this::unlessSilent);
        }

        private CompletableFuture<ApiMessage> unlessSilent(ApiMessage message) {
            return silent.get() == nodeId() ? new CompletableFuture<>() : CompletableFuture.completedFuture(message);
        }

        @Override
        public int nodeId() {
            return real.nodeId();
        }

        @Override
        public String target() {
            return real.target();
        }

        @Override
        public void close() {
            real.close();
        }
    }

    @Test
    void controllerWithASlowDiskStepsDownAndBrokersLeaveItWithoutATimeout() throws Exception {
        AtomicInteger silent = new AtomicInteger();
        SessionConfig config = new SessionConfig(
                TestClusters.registration(9), Duration.ofMillis(100), NEVER, Duration.ofMillis(20), NEVER);
        try (TestQuorum quorum =
                        new TestQuorum(directory, 3).sessionTimeout(NEVER).startAll();
                BrokerSession session = TestClusters.session(
                        config,
                        TestClusters.storage(directory),
                        quorum.configured().stream()
                                .<ControllerChannel>map(
                                        controller -> new Silenceable(quorum.channel(controller), silent))
                                .toList())) {
            session.ready().get();
            session.unfence().get();
            silent.set(quorum.leaderId());
            CompletableFuture<CommandResult> created = session.submit(TestClusters.topic("t", 1));

            quorum.get(silent.get()).onDiskState(DiskState.SLOW);

            assertThat(created.get().ok()).isTrue();
            assertThat(session.image().topic("t")).isPresent();
        }
    }
}
