package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.entry.LostEntries;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogHistoryTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "tail fetched again before the election, 50, 4, 150, true",
        "tail fetched only in part, 50, 4, 80, false",
        "tail overwritten in a new epoch, 50, 4, 50, false",
        "tail overwritten in the same epoch, 50, 3, 10, false",
        "gap, 60, 4, 150, false"
    })
    void lostEntriesCountUnlessTheyWereFetchedAgain(
            String history, long lostToLsn, int epoch, long startLsn, boolean continues) {
        List<LogHistory.Epoch> epochs =
                List.of(new LogHistory.Epoch(epoch - 1, 0), new LogHistory.Epoch(epoch, startLsn));

        LogHistory log = LogHistory.of(7, 200, Optional.of(new LostEntries(50, lostToLsn, history)), epochs);

        assertThat(log.continues(new LogHistory.End(100, 3, -1))).isEqualTo(continues);
    }
}
