package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.operator.ShardStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class ShardStatusesTest {
    @Test
    void shardWithAFullQueueIsListed(@TempDir Path dir) throws Exception {
        TwoBrokers brokers = new TwoBrokers(dir);
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        try {
            ShardThread thread = brokers.leader.open().threadOf(brokers.shard);
            boolean accepted = thread.submit(nowMs -> {
                stalled.complete(null);
                resumed.join();
            });
            stalled.get();
            while (accepted) {
                accepted = thread.submit(nowMs -> {});
            }

            var listings = List.of(brokers.leader.statuses(), brokers.leader.statuses());
            resumed.complete(null);

            for (var listing : listings) {
                assertThat(listing.get()).extracting(ShardStatus::shardId).contains(brokers.shard);
            }
        } finally {
            resumed.complete(null);
            brokers.close();
        }
    }
}
