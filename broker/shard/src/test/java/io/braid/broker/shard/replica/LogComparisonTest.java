package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.controller.Command.RecoverShard;
import io.braid.controller.ReplicaLog;
import io.braid.image.placement.ShardImage;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 led the shard last, in epoch 5. A log is written as epoch:end pairs, newest first. */
class LogComparisonTest {
    private static final ShardImage SHARD =
            new ShardImage(0, List.of(1, 2, 3), List.of(), ShardImage.NO_LEADER, 6, 9, 1);

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            value = {
                "the leader kept most     | 5:30      | 5:20      | 5:10      | 1",
                "the leader lost its tail | 5:10      | 5:20      | 5:30      | 3",
                "replaced disk            | empty     | 3:10      | 5:30 3:20 | 3",
                "deleted shard            | empty CERTAIN had30 | 3:10  | 5:30 3:20 | 3",
                "a follower's disk is gone | 5:30     | empty DIRECTORY | 5:20 | 1",
                "lost unflushed first entry | empty POSSIBLE | empty | empty  | 2",
                "equal logs               | 5:30      | 5:30      | 5:30      | 2",
                "never written            | empty     | empty     | empty     | 2",
                "uncommitted longer tail  | 5:21 3:20 | 3:90      | 5:22 3:20 | 3",
                "last epochs are missing  | 2:20      | 3:30 2:20 | 2:10      | 2",
                "leader on newer branch   | 3:25 2:20 | 3:30 2:20 | 2:28      | 2",
                "leader skipped an epoch  | 3:25 1:20 | 2:28 1:20 | 3:30 1:20 | 3",
                "gap in an equal log      | 5:30      | 5:30 gap  | 5:10      | 1",
                "the same gap everywhere  | 5:30 gap tolerates20 | 5:30 gap | 5:25 gap tolerates20 | 1",
                "whole log ends in the gap | 5:30 gap tolerates20 | 5:19 | empty | 1",
                "gap in a shorter log     | 5:20 gap  | 5:10      | 5:30      | 3"
            })
    void electsTheNewestLog(String name, String first, String second, String third, int leader) {
        assertThat(LogComparison.decide(SHARD, List.of(log(3, third), log(1, first), log(2, second)))
                        .election())
                .as(name)
                .contains(new RecoverShard(0, 9, leader, List.of(101L, 102L, 103L)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "5:30 gap  | 5:20      | 5:20 | on broker 1, has a gap",
                "5:30 gap tolerates20 | 5:20 | 5:10 | on broker 1, has a gap",
                "5:30 gap  | 5:25 gap tolerates20 | 5:10 | on broker 1, has a gap",
                "empty gap | empty     | empty | mount that disk",
                "empty DIRECTORY | 5:30 | 5:30 | brokers [1] have started without",
                "2:10 DIRECTORY  | 5:30 | 5:30 | brokers [1] have started without",
                "5:20 POSSIBLE | empty DIRECTORY | 5:20 | brokers [2] have started without",
                "empty CERTAIN | 5:20 | 3:10 DIRECTORY | brokers [3] have started without",
                "empty CERTAIN | empty | empty | files were deleted, replaced or corrupted on brokers [1]",
                "empty CERTAIN had30 | 5:29 | 5:10 | files were deleted, replaced or corrupted on brokers [1]",
                "2:25      | 3:30 2:20 | 2:10 | the logs diverge",
                "2:20      | 3:30 2:20 | 2:25 | the logs diverge",
                "3:25 2:20 gap | 3:30 2:20 | 2:28 | the logs diverge",
                "3:25      | 3:30      | 2:28 | the logs diverge",
                "2:15 1:10 | 3:30 1:20 | 1:10 | the logs diverge",
                "5:30      | 5:10 old  | 5:30 | brokers [2] are unavailable"
            })
    void waitsIfAnElectionCouldDiscardCommittedEntries(String first, String second, String third, String reason) {
        LogComparison.Outcome outcome =
                LogComparison.decide(SHARD, List.of(log(1, first), log(2, second), log(3, third)));
        assertThat(outcome.election()).isEmpty();
        assertThat(outcome.reason()).contains(reason);
    }

    @Test
    void bestLogWithoutAGapCopiesTheEndOfTheNewest() {
        assertThat(LogComparison.decide(SHARD, List.of(log(1, "5:30 gap"), log(2, "5:10"), log(3, "5:20")))
                        .transfer())
                .contains(new LogComparison.Transfer(1, 3));
        assertThat(LogComparison.decide(SHARD, List.of(log(1, "2:25"), log(2, "3:30 2:20 gap"), log(3, "2:10")))
                        .transfer())
                .as("the branch of broker 1 may be the committed one")
                .isEmpty();
    }

    @Test
    void replicaThatAMoveAddsIsComparedAndLosesTies() {
        ShardImage moving =
                new ShardImage(0, List.of(2, 1), List.of(), ShardImage.NO_LEADER, 6, 9, 1, List.of(2), List.of(1));
        assertThat(LogComparison.decide(moving, List.of(log(1, "5:30"))).election())
                .isEmpty();
        assertThat(LogComparison.decide(moving, List.of(log(1, "5:30"), log(2, "5:30")))
                        .election()
                        .map(RecoverShard::leader))
                .contains(1);
        assertThat(LogComparison.decide(moving, List.of(log(1, "5:30"), log(2, "5:31")))
                        .election()
                        .map(RecoverShard::leader))
                .contains(2);
    }

    private static ReplicaLog log(int brokerId, String description) {
        List<ReplicaLog.Epoch> epochs = Stream.of(description.split(" ", -1))
                .map(word -> word.split(":", -1))
                .filter(pair -> pair.length == 2)
                .map(pair -> new ReplicaLog.Epoch(Integer.parseInt(pair[0]), Long.parseLong(pair[1])))
                .toList();
        return new ReplicaLog(
                        brokerId,
                        100L + brokerId,
                        description.contains("old") ? 8 : 9,
                        epochs,
                        description.contains("gap"))
                .with(
                        Stream.of(ReplicaLog.Loss.values())
                                .filter(loss -> description.contains(loss.name()))
                                .findAny()
                                .orElse(ReplicaLog.Loss.NONE),
                        description.contains("had30") ? 30 : 0)
                .tolerating(description.contains("tolerates20") ? 20 : 0);
    }
}
