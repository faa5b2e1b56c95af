package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.ShardAssignment;
import io.braid.broker.shard.replica.TestBatches;
import io.braid.image.placement.ShardImage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaServingTest {
    /** Only the receiver knows epoch 3. Those entries are either divergent, or the ones that the donor has lost. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void logWithAGapTruncatesAnotherOnlyIfItKnowsTheEpochsOfTheGap(boolean covered, @TempDir Path dir)
            throws Exception {
        try (ManualShard donor = new ManualShard(dir, 1);
                ManualShard receiver = new ManualShard(dir, 2)) {
            write(donor, 0);
            receiver.assign(ManualShard.assignment(1, 0, 1, 2));
            var unusedCopy = receiver.fetchFrom(donor);
            receiver.settle();
            long sharedLsn = receiver.log().nextLsn();
            long gapEndLsn = write(receiver, 3);
            assertThat(write(donor, 4)).isEqualTo(gapEndLsn);
            long endLsn = write(donor, 5);
            String marker = "broker-1/shards/0/gap-" + sharedLsn + "-" + gapEndLsn + "-" + endLsn;
            Files.createFile(dir.resolve(marker));
            if (covered) {
                Files.createFile(dir.resolve(marker + ".covered"));
            }
            donor.reopen();
            ShardAssignment withoutIsr = new ShardAssignment(
                    0,
                    ShardImage.NO_LEADER,
                    6,
                    6,
                    ManualShard.assignment(1, 6, 1, 2).replicas(),
                    List.of(),
                    6,
                    2,
                    -1);
            donor.assign(withoutIsr);
            receiver.assign(withoutIsr);

            var unusedTail = receiver.fetchFrom(donor);
            receiver.settle();

            assertThat(receiver.log().nextLsn()).isEqualTo(covered ? sharedLsn : gapEndLsn);
        }
    }

    /** Appends a batch as the leader of an epoch, and returns the end of the log. */
    private static long write(ManualShard shard, int leaderEpoch) {
        shard.assign(ManualShard.assignment(shard.brokerId, leaderEpoch, 1, 2));
        var unused = shard.append(TestBatches.plain(0, 1, 1));
        shard.settle();
        return shard.log().nextLsn();
    }
}
