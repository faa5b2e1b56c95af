package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.empty.EmptyTopics;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.image.ClusterImage;
import io.braid.image.config.ConfigResourceType;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The controller deletes an empty topic, but its responses are lost and the leader's metadata lags. */
@Timeout(120)
class UndecidedDeletionTest {
    private static final int LOST_RESPONSES = 3;

    private final List<Command.DeleteEmptyTopics> submitted = new CopyOnWriteArrayList<>();
    private final AtomicLong clockMs = new AtomicLong();
    private final AtomicInteger clockReadsAfterDecision = new AtomicInteger();

    @Test
    void topicGetsNoSecondAttemptAndStaysClosed(@TempDir Path dir) throws Exception {
        try (TwoBrokers brokers = new TwoBrokers(dir)) {
            ConfigChange.Operation retention = ConfigChange.Operation.set("empty.topic.retention.ms", "100");
            brokers.controller.apply(new Command.AlterConfigs(
                    List.of(new ConfigChange(ConfigResourceType.PREFIX_RULE, "t", false, List.of(retention))), false));
            try (EmptyTopics emptyTopics = new EmptyTopics(
                    brokers.leaderId(),
                    lagging(brokers),
                    brokers.leader,
                    (broker, api, request, timeout) -> CompletableFuture.failedFuture(new AssertionError(request)),
                    this::nowMs,
                    MemoryShare.EMPTY_TOPICS::bytes,
                    dir,
                    true)) {
                // A round reads the clock at most twice, so the round of the decision has ended after three reads.
                TwoBrokers.WAIT.until(() -> {
                    emptyTopics.poll();
                    return clockReadsAfterDecision.get() >= 3;
                });
            }

            assertThat(submitted).containsOnly(submitted.get(0)).hasSize(LOST_RESPONSES + 1);
            assertThat(brokers.append(TestBatches.plain(0, 1, 0))
                            .get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS)
                            .error())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    /** Stops once the deletion is decided, so that no later attempt closes the topic again. */
    private long nowMs() {
        if (submitted.size() <= LOST_RESPONSES) {
            return clockMs.addAndGet(1000);
        }
        clockReadsAfterDecision.incrementAndGet();
        return 0;
    }

    private MetadataSource lagging(TwoBrokers brokers) {
        ClusterImage stale = brokers.controller.image();
        return new MetadataSource() {
            @Override
            public ClusterImage image() {
                return stale;
            }

            @Override
            public NodeRuntime runtime() {
                return NodeRuntime.SYSTEM;
            }

            @Override
            public CompletableFuture<CommandResult> submit(Command command) {
                CommandResult result = brokers.controller.apply(command);
                submitted.add((Command.DeleteEmptyTopics) command);
                return CompletableFuture.completedFuture(
                        submitted.size() > LOST_RESPONSES
                                ? result
                                : CommandResult.failed(Errors.REQUEST_TIMED_OUT, "lost"));
            }
        };
    }

    @Test
    void restartKeepsTheAgeOfAnEmptyTopic(@TempDir Path dir) throws Exception {
        try (TwoBrokers brokers = new TwoBrokers(dir)) {
            ConfigChange.Operation retention = ConfigChange.Operation.set("empty.topic.retention.ms", "600000");
            brokers.controller.apply(new Command.AlterConfigs(
                    List.of(new ConfigChange(ConfigResourceType.PREFIX_RULE, "t", false, List.of(retention))), false));

            runForSixMinutes(brokers, dir, () -> Files.exists(dir.resolve("empty-topics")));
            assertThat(submitted).isEmpty();
            runForSixMinutes(brokers, dir, () -> !submitted.isEmpty());
        }
    }

    private void runForSixMinutes(TwoBrokers brokers, Path dir, BooleanSupplier done) {
        AtomicLong uptimeMs = new AtomicLong();
        try (EmptyTopics emptyTopics = new EmptyTopics(
                brokers.leaderId(),
                lagging(brokers),
                brokers.leader,
                (broker, api, request, timeout) -> CompletableFuture.failedFuture(new AssertionError(request)),
                () -> uptimeMs.getAndSet(360_000),
                MemoryShare.EMPTY_TOPICS::bytes,
                dir,
                true)) {
            TwoBrokers.WAIT.until(() -> {
                emptyTopics.poll();
                return done.getAsBoolean();
            });
        }
    }
}
