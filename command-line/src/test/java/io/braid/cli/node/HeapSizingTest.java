package io.braid.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.cli.node.HeapSizing.Sample;
import io.braid.cli.node.HeapSizing.Settings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Drives the policy with a model of G1, whose sizes are in MiB. */
@Tag("smoke")
class HeapSizingTest {
    private static final long MAX = 1024;
    private static final long YOUNG = 150;

    private final HeapSizing sizing = new HeapSizing(MAX << 20);
    private long live = 200;
    private long old = 700;
    private long eden;
    private long committed = MAX;
    private long collections;
    private long cpuMs;
    private long cpuMsPerMib = 50;
    private int requestedCollections;
    private int trims;
    private int laterTrims;
    private long periodicMs;

    @Test
    void quietNodeShrinksOnceAndThenStopsCollecting() {
        run(60, 100);
        run(HeapSizing.QUIET_SECONDS - 1, 0);
        assertThat(requestedCollections).isZero();
        assertThat(committed).isEqualTo(MAX);

        run(30, 0);
        assertThat(committed).isBetween(live, live + 70);
        assertThat(trims).isEqualTo(1);

        requestedCollections = 0;
        run(3600, 0);
        assertThat(requestedCollections).isZero();
        assertThat(laterTrims).isBetween(100, 130);
    }

    @Test
    void loadAfterAPauseRestoresTheYoungGeneration() {
        run(60, 0);

        run(3, 20);

        assertThat(committed).isGreaterThan(live + YOUNG);
    }

    @Test
    void nodeWithAFullHeapIsNotCollectedContinuously() {
        live = 1000;
        old = live;
        committed = 1010;

        run(600, 20);

        assertThat(requestedCollections).isLessThanOrEqualTo(3);
    }

    @Test
    void metricsScrapesDoNotKeepANodeBusy() {
        for (int scrape = 0; scrape < 12; scrape++) {
            run(1, 6);
            run(4, 0);
        }

        assertThat(trims).isEqualTo(1);
    }

    @Test
    void cheapBackgroundScansDoNotKeepANodeBusy() {
        cpuMsPerMib = 3;
        for (int scan = 0; scan < 12; scan++) {
            run(1, 40);
            run(4, 0);
        }

        assertThat(trims).isEqualTo(1);
        assertThat(old).isEqualTo(live);
    }

    @Test
    void frequentBurstsSpendLittleTimeOnShrinking() {
        live = 20;
        old = live;
        for (int burst = 0; burst < 100; burst++) {
            run(2, 50);
            run(18, 0);
        }

        assertThat(trims).isBetween(10, 2000 / (HeapSizing.PAUSE_RATIO * HeapSizing.FRUITLESS_COLLECTIONS));
    }

    @Test
    void slowAllocationIsReturnedEveryFewMinutes() {
        run(10 * HeapSizing.REPEAT_SECONDS, 1);

        assertThat(trims).isBetween(5, 10);
    }

    private void run(int seconds, long allocationPerSecond) {
        for (int i = 0; i < seconds; i++) {
            Settings settings = sizing.next(new Sample(collections, eden << 20, old << 20, committed << 20, cpuMs));
            assertThat(settings.minFreePercent()).isBetween(0, settings.maxFreePercent());
            assertThat(settings.maxFreePercent()).isLessThan(100);
            if (settings.trimsNative() && periodicMs > 0) { // the end of a round
                trims++;
            } else if (settings.trimsNative()) {
                laterTrims++;
            }
            periodicMs = settings.periodicMs();
            eden += allocationPerSecond;
            cpuMs += cpuMsPerMib * allocationPerSecond;
            long young = Math.max(1, Math.min(YOUNG, committed - old));
            if (settings.periodicMs() > 0) {
                requestedCollections++;
                collections++;
                eden = 0;
                old = Math.max(live, old - 100);
                resize(settings);
            } else if (eden >= young) {
                collections += eden / young;
                eden %= young;
                if (committed - old < YOUNG) {
                    resize(settings);
                }
            }
        }
    }

    private void resize(Settings settings) {
        committed = Math.min(committed, 100 * old / (100 - settings.maxFreePercent()));
        committed = Math.min(MAX, Math.max(committed, 100 * old / (100 - settings.minFreePercent())));
    }
}
