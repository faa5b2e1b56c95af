package io.braid.perf.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.perf.measure.ResultLine;
import org.junit.jupiter.api.Test;

class JobLedgerTest {
    private final JobLedger ledger = new JobLedger(2);
    private final ResultLine line = new ResultLine("queue");
    private final Job first = ledger.next(0, 1);
    private final Job second = ledger.next(0, 2);

    @Test
    void orderIsCheckedOnlyWithinAStream() {
        ledger.onDelivered(Job.of(ledger.next(1, 3).value()));
        assertThat(ledger.putInto(line, true)).isTrue();

        ledger.onDelivered(second);
        assertThat(ledger.putInto(line, true)).isFalse();
        assertThat(ledger.putInto(line, false)).isTrue();
    }

    @Test
    void duplicateDoesNotHideAMissingJob() {
        ledger.onDelivered(first);

        assertThat(ledger.onDelivered(first)).isFalse();
        assertThat(ledger.pending()).isEqualTo(1);
        assertThat(ledger.putInto(line, false)).isFalse();
    }
}
