package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.log.table.StreamState;
import java.nio.file.Path;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetriedBatchTest {
    @Test
    void retryThatTheIndexCannotFindSucceedsOnlyIfItWasAppended(@TempDir Path dir) throws Exception {
        try (ManualShard shard = new ManualShard(dir, 1)) {
            shard.assign(ManualShard.assignment(1, 0, 1));
            assertThat(send(shard, 5)).as("the probe of an unknown producer").isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
            assertThat(send(shard, 5)).isEqualTo(Errors.NONE);
            assertThat(send(shard, 6)).isEqualTo(Errors.NONE);
            shard.host.deletions().moveLogStart(TestBatches.TOPIC, 0, 2, shard.nowMs, (error, offset) -> {});

            for (int epoch = 1; epoch <= 2; epoch++) {
                assertThat(send(shard, 5)).isEqualTo(Errors.NONE);
                assertThat(send(shard, 4)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
                shard.reopen();
                shard.assign(ManualShard.assignment(1, epoch, 1));
                assertThat(send(shard, 6 + epoch)).isEqualTo(Errors.NONE);
            }
        }
    }

    @Test
    void retryThatARebuiltLogCannotDecideFailsWithoutInvitingADuplicate(@TempDir Path dir) throws Exception {
        try (ManualShard shard = new ManualShard(dir, 1)) {
            shard.assign(ManualShard.assignment(1, 0, 1));
            send(shard, 5);
            assertThat(send(shard, 5)).isEqualTo(Errors.NONE);
            assertThat(send(shard, 6)).isEqualTo(Errors.NONE);
            shard.host.deletions().moveLogStart(TestBatches.TOPIC, 0, 2, shard.nowMs, (error, offset) -> {});
            int row = shard.host.replica().find(TestBatches.TOPIC, 0);
            shard.host.log().partitions().setStream(row, StreamState.NONE.afterMissingBatches(1));

            assertThat(send(shard, 4)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
            assertThat(send(shard, 5)).isEqualTo(Errors.NONE);
            assertThat(send(shard, 9)).isEqualTo(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    private static Errors send(ManualShard shard, int sequence) {
        PartitionAppend batch = TestBatches.sequenced(0, sequence, 1, 0);
        var done = shard.append(batch);
        shard.settle();
        assertThat(done).isDone();
        return batch.error();
    }
}
