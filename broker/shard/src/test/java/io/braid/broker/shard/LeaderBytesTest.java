package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.PartitionAppend;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.controller.Command;
import io.braid.controller.ConfigChange;
import io.braid.controller.ConfigChange.Operation;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import io.braid.image.TopicLimits;
import io.braid.image.config.ConfigResourceType;
import io.braid.image.placement.Relocation;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sums the bytes of the prefix "t", which matches the topic of {@link TestBatches}. */
@Timeout(120)
class LeaderBytesTest {
    private TwoBrokers brokers;
    private LeaderBytes led;

    @BeforeEach
    void start(@TempDir Path dir) throws Exception {
        brokers = new TwoBrokers(dir);
        for (String prefix : List.of("t", "u")) {
            List<Operation> limit = List.of(Operation.set(TopicLimits.STORED_BYTES, "1000000"));
            brokers.controller.apply(new Command.AlterConfigs(
                    List.of(new ConfigChange(ConfigResourceType.PREFIX_QUOTAS, prefix, false, limit)), false));
        }
        led = new LeaderBytes(brokers.leaderId(), brokers.controller::image, brokers.leader, Runnable::run);
    }

    @AfterEach
    void stop() throws IOException {
        brokers.close();
    }

    @Test
    void appendsAndLogStartsChangeTheSumWithoutAScan() throws Exception {
        long first = write(0);
        assertThat(sum()).isEqualTo(first);

        long second = write(1);
        assertThat(sum()).isEqualTo(first + second);
        CompletableFuture<Errors> moved = new CompletableFuture<>();
        brokers.leader.moveLogStart(brokers.shard, TestBatches.TOPIC, 0, -1, (error, start) -> moved.complete(error));
        brokers.replicateUntil(moved);

        assertThat(sum()).isEqualTo(second);
        assertThat(sum()).isEqualTo(second);
        assertThat(led.scans()).isEqualTo(1);
    }

    @Test
    void deletionOrAPauseCausesAScan() throws Exception {
        long bytes = write(0);
        assertThat(sum()).isEqualTo(bytes);
        led.stop();
        bytes += write(1);
        assertThat(sum()).isEqualTo(bytes);

        brokers.leader.deleteTopics(brokers.shard, Set.of(TestBatches.TOPIC));
        TwoBrokers.WAIT.until(() -> brokers.partitions(brokers.leader) == 0);

        assertThat(sum()).isZero();
        assertThat(led.scans()).isEqualTo(3);
    }

    @Test
    void leftoverOfAMoveIsNotCounted() throws Exception {
        write(0);
        long staying = write(1);
        Relocation moved = Relocation.at(0, brokers.shard)
                .movingTo(brokers.shard, false)
                .begun(PartitionKey.FIRST_MOVED, 0)
                .switched(0, 2);
        ClusterImage before = brokers.controller.image();
        ClusterImage after = before.apply(
                before.version() + 1,
                List.of(new MetadataRecord.RelocationsChanged(
                        TestBatches.TOPIC, List.of(moved), PartitionKey.FIRST_MOVED + 1)));
        led = new LeaderBytes(brokers.leaderId(), () -> after, brokers.leader, Runnable::run);
        assertThat(sum()).isEqualTo(staying);
    }

    private long write(int partition) throws Exception {
        PartitionAppend append = TestBatches.plain(partition, 2 + partition, 1);
        long bytes = append.batch().remaining();
        brokers.replicateUntil(brokers.append(append));
        assertThat(append.error()).isEqualTo(Errors.NONE);
        return bytes;
    }

    private long sum() throws Exception {
        Map<String, Long> sums = led.sum(brokers.controller.image().topicLimits(), Set.of("t", "u"))
                .get();
        assertThat(sums).containsEntry("u", 0L);
        return sums.get("t");
    }
}
