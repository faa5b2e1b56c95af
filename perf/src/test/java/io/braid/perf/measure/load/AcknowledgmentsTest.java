package io.braid.perf.measure.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AcknowledgmentsTest {
    private static final long MS = 1_000_000;

    private final Acknowledgments ledger = new Acknowledgments(new FixedSchedule(0, 1), 0, 2);
    private final int[] written = new int[2];

    private void ack(int partition, long ns) {
        ledger.onCompletion(2 * written[partition]++ + partition, ns, true);
    }

    @Test
    void gapThatStartedBeforeTheKillCountsInFull() {
        ack(0, 10 * MS);
        long killNs = 15 * MS;
        ack(0, 40 * MS);
        ack(0, 41 * MS);
        assertThat(ledger.longestGapMs(0, killNs, 42 * MS)).isEqualTo(30);
    }

    @Test
    void gapsThatEndedBeforeTheKillAreIgnored() {
        ack(0, 0);
        ack(0, 900 * MS);
        long killNs = 901 * MS;
        ack(0, 903 * MS);
        assertThat(ledger.longestGapMs(0, killNs, 904 * MS)).isEqualTo(3);
    }

    @Test
    void silenceUntilTheEndIsAGap() {
        ack(1, 5 * MS);
        long killNs = 6 * MS;
        assertThat(ledger.longestGapMs(0, killNs, 1005 * MS)).isZero();
        assertThat(ledger.longestGapMs(1, killNs, 1005 * MS)).isEqualTo(1000);
    }

    @Test
    void negativeNanoTimesAreSupported() {
        ack(0, -20 * MS);
        long killNs = -15 * MS;
        ack(0, 5 * MS);
        assertThat(ledger.longestGapMs(0, killNs, 5 * MS)).isEqualTo(25);
    }

    @Test
    void acknowledgmentsAreCounted() {
        ack(0, 1);
        ack(1, 2);
        ledger.onCompletion(100_000, 3, false);
        assertThat(ledger.failed()).isOne();
        assertThat(ledger.count()).isEqualTo(2);
    }

    @Test
    void slowestPartitionDeterminesTheRecoveryTime() {
        ack(1, 5 * MS);
        ack(0, 20 * MS);
        assertThat(ledger.allWrittenMs(10 * MS)).isNaN();
        ack(1, 30 * MS);
        ack(1, 40 * MS);
        ack(0, 50 * MS);
        assertThat(ledger.allWrittenMs(10 * MS)).isEqualTo(20);
    }
}
