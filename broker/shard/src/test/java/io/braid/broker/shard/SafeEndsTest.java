package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.TestBatches;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.log.config.Durability;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A transaction marker takes effect only when it is on as many replicas as the topic requires for records, here two of
 * two.
 */
class SafeEndsTest {
    private TwoBrokers brokers;
    private volatile int minInSyncReplicas = 2;

    @BeforeEach
    void openOne(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
        brokers.replicateUntil(brokers.append(TestBatches.transactional(0, 0, 0, 3, 2)));
    }

    @AfterEach
    void stop() throws Exception {
        brokers.close();
    }

    private CompletableFuture<Errors> end() {
        CompletableFuture<Errors> response = new CompletableFuture<>();
        int leaderEpoch =
                brokers.controller.image().shard(brokers.shard).orElseThrow().leaderEpoch();
        TransactionEnd end = new TransactionEnd(TestBatches.PRODUCER, (short) 0, true, TransactionEnd.ANY_STAMP);
        Durability required = Durability.replicated(minInSyncReplicas);
        new ShardTransactions(brokers.leader, topic -> required, () -> required)
                .end(brokers.shard, leaderEpoch, end, response::complete);
        return response;
    }

    private static Errors of(CompletableFuture<Errors> response) throws Exception {
        return response.get(TwoBrokers.TIMEOUT_S, TimeUnit.SECONDS);
    }

    private long endOffset() throws Exception {
        return brokers.read(brokers.leader, false).logEndOffset();
    }

    @Test
    void transactionStaysOpenUntilEnoughReplicasAreInSync() throws Exception {
        var unused = brokers.append(TestBatches.plain(1, 1, 0)); // A follower that has all entries does not lag.
        brokers.advanceClockUntilFollowerLags();
        assertThat(of(end())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(endOffset()).isEqualTo(3);

        brokers.awaitInSync(2);
        CompletableFuture<Errors> response = end();
        brokers.replicateUntil(response);
        assertThat(of(response)).isEqualTo(Errors.NONE);
        assertThat(endOffset()).isEqualTo(4);
    }

    @Test
    void markerThatOnlyTheLeaderHasMustBeRetriedAndIsWrittenOnce() throws Exception {
        CompletableFuture<Errors> alone = end();
        brokers.advanceClockUntilFollowerLags();
        assertThat(of(alone)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);
        assertThat(of(end())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        brokers.awaitInSync(2);
        CompletableFuture<Errors> response = end();
        brokers.replicateUntil(response);
        assertThat(of(response)).isEqualTo(Errors.NONE);
        assertThat(endOffset()).isEqualTo(4);
    }

    @Test
    void markerOfAnEarlierLeaderStillNeedsEnoughReplicas() throws Exception {
        brokers.replicateUntil(end());
        brokers.elect(brokers.followerId());
        brokers.swap();
        brokers.apply();
        brokers.advanceClockUntilFollowerLags();
        assertThat(of(end())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);

        brokers.awaitInSync(2);
        CompletableFuture<Errors> response = end();
        brokers.replicateUntil(response);
        assertThat(of(response)).isEqualTo(Errors.NONE);
        assertThat(endOffset()).isEqualTo(4);
    }

    @Test
    void loweringMinInSyncReplicasReleasesAMarkerThatOnlyTheLeaderHas() throws Exception {
        CompletableFuture<Errors> alone = end();
        brokers.advanceClockUntilFollowerLags();
        assertThat(of(alone)).isEqualTo(Errors.NOT_ENOUGH_REPLICAS_AFTER_APPEND);

        minInSyncReplicas = 1;

        assertThat(of(end())).isEqualTo(Errors.NONE);
        assertThat(endOffset()).isEqualTo(4);
    }
}
