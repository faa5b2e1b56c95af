package io.braid.broker.shard.append;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.CommitListener;
import io.braid.broker.shard.replica.MemoryStore;
import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.ReplicaConfig;
import io.braid.broker.shard.replica.ShardReplica;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.log.config.FlushMode;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class AcknowledgementsTest {
    private final ShardReplica replica = new ShardReplica(
            0, new ReplicaConfig(1, FlushMode.REPLICATED, 10_000), new MemoryStore(), CommitListener.NONE);

    @Test
    void batchesThatArriveJustBeforeLeadershipIsLostAreRejectedOnce() {
        Acknowledgements acks = new Acknowledgements(replica);
        PartitionAppend append = TestBatches.plain(0, 1, 0);
        AtomicInteger responses = new AtomicInteger();
        acks.add(new AppendTask(List.of(append), true, responses::incrementAndGet));

        acks.fail(Errors.NOT_LEADER_OR_FOLLOWER);
        acks.onAppended();

        assertThat(append.error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(responses).hasValue(1);
        assertThat(acks.pending()).isEmpty();
    }
}
