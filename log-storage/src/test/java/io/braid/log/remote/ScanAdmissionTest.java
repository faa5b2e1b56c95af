package io.braid.log.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ScanAdmissionTest {
    private final ScanAdmission scans = new ScanAdmission(100);

    @Test
    void scansThatDoNotFitWaitInOrder() {
        assertThat(scans.admit("a", 60, 0)).isTrue();
        assertThat(scans.admit("b", 40, 0)).isTrue();
        assertThat(scans.admit("c", 50, 0)).isFalse();
        scans.end("a");
        assertThat(scans.admit("d", 50, 0)).isFalse();
        assertThat(scans.admit("c", 50, 0)).isTrue();
    }

    @Test
    void slowAndAbandonedScansLoseTheirTurn() {
        assertThat(scans.admit("slow", 500, 0)).isTrue();
        for (long nowMs = 0; nowMs <= 30_000; nowMs += 1000) {
            scans.admit("slow", 0, nowMs);
            assertThat(scans.admit("abandoned", 80, nowMs)).isFalse();
        }
        assertThat(scans.admit("abandoned", 80, 31_000)).isTrue();
        assertThat(scans.admit("next", 80, 34_000)).isTrue();
    }
}
