package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.append.AppendTask;
import io.braid.broker.shard.component.ShardEvents;
import io.braid.broker.shard.directory.LogDirectories;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.log.LogDirectory;
import io.braid.log.config.FlushMode;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.protocol.runtime.NodeRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FlushThreadTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void hangingDiskDoesNotDelayTheFsyncsOfAnother(@TempDir Path first, @TempDir Path second) throws Exception {
        CompletableFuture<Void> hangs = new CompletableFuture<>();
        CompletableFuture<Void> repaired = new CompletableFuture<>();
        LogListener hanging = new LogListener() {
            @Override
            public void onFlushed(int shard, long bytes, long nanos) {
                hangs.complete(null);
                repaired.join();
            }
        };
        LogConfig config = LogConfig.defaults();
        try (LogDirectory slow = LogDirectory.open(first, config, hanging);
                LogDirectory healthy = LogDirectory.open(second, config, LogListener.NONE)) {
            OpenShards shards = new OpenShards(
                    NodeRuntime.SYSTEM,
                    new ReplicaConfig(1, FlushMode.GROUP, Long.MAX_VALUE / 2),
                    new LogDirectories(List.of(first, second), Map.of(first, slow, second, healthy)),
                    1,
                    command -> new CompletableFuture<>(),
                    ShardEvents.NONE,
                    () -> new ShardServices(join -> new CompletableFuture<>(), new WithoutMoves(), null));
            shards.start();
            try {
                CompletableFuture<Void> delayed = write(shards, 0);
                assertThat(hangs).succeedsWithin(TIMEOUT);

                assertThat(write(shards, 1)).succeedsWithin(TIMEOUT);

                assertThat(delayed).isNotDone();
                repaired.complete(null);
                assertThat(delayed).succeedsWithin(TIMEOUT);
            } finally {
                repaired.complete(null);
                shards.close();
            }
        }
    }

    /** Opens a shard in the emptiest directory, and appends a batch that waits for its fsync. */
    private static CompletableFuture<Void> write(OpenShards shards, int shard) throws Exception {
        shards.open(shard);
        ShardAssignment alone = new ShardAssignment(
                shard, 1, 1, 1, List.of(new ShardAssignment.Replica(1, 1, true, false)), List.of(1), 1, 1, -1);
        CompletableFuture<Void> done = new CompletableFuture<>();
        shards.submit(shard, (host, nowMs) -> {
            host.assign(alone, nowMs);
            host.appends().add(new AppendTask(List.of(TestBatches.flushed(0)), true, () -> done.complete(null)), nowMs);
        });
        return done;
    }
}
