package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.replica.SequenceCheck.Verdict;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SequenceCheckTest {
    @ParameterizedTest(name = "known epoch {0} last {1} of {2} records; batch epoch {3} first {4} of {5}: {6}")
    @CsvSource({
        // the next in order, and the wrap of the sequence
        "0,  9, 10, 0, 10, 5, IN_ORDER",
        "0, 2147483647, 1, 0, 0, 1, IN_ORDER",
        "0, 2147483646, 1, 0, 2147483647, 3, IN_ORDER",
        // a duplicate of the last batch
        "0,  9, 10, 0, 0, 10, DUPLICATE_OF_LAST",
        "0,  1, 4, 0, 2147483646, 4, DUPLICATE_OF_LAST",
        // a batch with the same end but a different size is not a duplicate
        "0,  9, 10, 0, 5, 5, MAYBE_EARLIER",
        "0,  9, 10, 0, 3, 2, MAYBE_EARLIER",
        "0,  9, 10, 0, 11, 5, MAYBE_EARLIER",
        // epochs
        "3,  9, 10, 2, 10, 1, FENCED",
        "3,  9, 10, 4, 0, 1, IN_ORDER",
        "3,  9, 10, 4, 10, 1, OUT_OF_ORDER",
    })
    void checksABatchByEpochAndSequence(
            short knownEpoch,
            int lastSequence,
            int lastRecords,
            short epoch,
            int firstSequence,
            int records,
            Verdict verdict) {
        assertThat(SequenceCheck.check(knownEpoch, lastSequence, lastRecords, epoch, firstSequence, records))
                .isEqualTo(verdict);
    }

    @ParameterizedTest(name = "{0} is shortly after {1}: {2}")
    @CsvSource({
        "9, 8, true",
        "9, 9, false",
        "9, 10, false",
        "3, 2147483647, true",
        "1048575, 0, true",
        "1048576, 0, false",
    })
    void detectsSequencesThatFollowClosely(int sequence, int other, boolean after) {
        assertThat(SequenceCheck.isShortlyAfter(sequence, other)).isEqualTo(after);
    }
}
