package io.braid.broker.shard.read;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MovedSnapshotTest {
    private final PartitionSnapshot inShard = PartitionSnapshot.empty(2, true, true);

    @ParameterizedTest
    @CsvSource({
        "-1,NONE",
        "2,NONE",
        "7,NONE",
        "0,FENCED_LEADER_EPOCH",
        "6,FENCED_LEADER_EPOCH",
        "8,UNKNOWN_LEADER_EPOCH"
    })
    void acceptsTheEpochOfThePartitionOrOfItsShard(int clientEpoch, Errors expected) {
        PartitionSnapshot moved = inShard.withEpochOffset(5, clientEpoch);
        assertThat(moved.error()).isEqualTo(expected);
        assertThat(moved.leaderEpoch()).isEqualTo(7);
    }

    @Test
    void anOffsetFromTheNewHomeIsRetriedAtTheSource() {
        assertThat(inShard.check(1)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(inShard.asFollower().check(1)).isEqualTo(Errors.OFFSET_NOT_AVAILABLE);
    }
}
