package io.braid.broker.archive.point;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.LogHistory;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardBackupTest {
    private static final ShardBackup SHARD =
            new ShardBackup(7, new Pack(List.of()), Optional.empty(), 0, Optional.of(new LogHistory.End(100, 3, -1)));

    @Test
    void endOfTheLogIsATaggedField() {
        byte[] stored = HexFormat.of().parseHex("07" + "00" + "00" + "00" + "010003" + "640601");
        ByteWriter out = new ByteWriter();
        ShardBackup.write(out, SHARD);

        assertThat(out.toByteArray()).isEqualTo(stored);
        assertThat(ShardBackup.read(new ByteReader(stored))).isEqualTo(SHARD);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "idle, 100, -1, 3@0, true",
        "clean election, 200, -1, 3@0 4@100, true",
        "rebuilt after retention, 200, -1, 4@150, true",
        "empty disk, 1, -1, 4@0, false",
        "empty disk with more writes, 200, -1, 4@0, false",
        "unclean election, 200, -1, 3@0 4@99, false",
        "divergent older leader, 200, -1, 2@0 4@150, false",
        "lost segment, 200, 50, 3@0, false",
        "loss after the point, 200, 100, 3@0, true"
    })
    void detectsALogThatLacksTheSnapshot(String history, long endLsn, long lostLsn, String epochs, boolean continued) {
        List<LogHistory.Epoch> starts = Stream.of(epochs.split(" "))
                .map(one -> one.split("@"))
                .map(one -> new LogHistory.Epoch(Integer.parseInt(one[0]), Long.parseLong(one[1])))
                .toList();

        assertThat(SHARD.isContinuedBy(new LogHistory(7, endLsn, lostLsn, starts)))
                .as(history)
                .isEqualTo(continued);
    }
}
