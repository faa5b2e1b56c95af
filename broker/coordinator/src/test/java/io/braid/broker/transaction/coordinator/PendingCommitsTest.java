package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.transaction.TransactionEnd;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PendingCommitsTest {
    private static final TransactionState OPEN =
            TransactionState.created(7, 1000, 0).with(List.of(), false, 0);
    private static final TransactionState COMMITTING = OPEN.ending(true, (short) 0, (short) -1, -1, false, 0);

    private final PendingCommits commits = new PendingCommits();

    @Test
    void onlyTheLatestDecisionCommits() {
        replay(COMMITTING);
        assertThat(commits.commitsRecords(7, 1)).isTrue();
        assertThat(commits.commitsOffsets(7)).isTrue();
        replay(OPEN);
        assertThat(commits.commitsRecords(7, 1)).isFalse();
        assertThat(commits.commitsOffsets(7)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deferredMarkerDecidesForItsShard(boolean commit) {
        replay((commit ? OPEN : COMMITTING)
                .withDeferred(List.of(new DeferredMarker(1, new TransactionEnd(7, (short) 0, commit, 1)))));
        assertThat(commits.commitsRecords(7, 1)).isEqualTo(commit);
        assertThat(commits.commitsRecords(7, 2)).isEqualTo(!commit);
    }

    private void replay(TransactionState state) {
        TransactionRecordFormat format = new TransactionRecordFormat();
        TransactionRecord record = new TransactionRecord("id", Optional.of(state));
        commits.replay(format.key(record), format.value(record));
    }
}
