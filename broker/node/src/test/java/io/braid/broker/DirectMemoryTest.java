package io.braid.broker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectMemoryTest {
    private static final long MIB = 1 << 20;

    @ParameterizedTest
    @ValueSource(longs = {16, 64, 384, 512, 1024, 3000, 64 << 10})
    void budgetsLeaveAFifthRegardlessOfConfiguration(long mib) {
        long total = mib * MIB;
        DirectMemory most = DirectMemory.of(total, Long.MAX_VALUE, Long.MAX_VALUE);
        assertThat(most.maxBytes()).isLessThanOrEqualTo(total / 5 * 4);
        assertThat(most.requestBytes()).isPositive();
        assertThat(most.followedBytes()).isGreaterThan(total / 16);
    }

    @Test
    void mirrorLinksHaveACappedShare() {
        assertThat(DirectMemory.of(1024 * MIB, MIB, MIB).mirrorBytes()).isEqualTo(32 * MIB);
        assertThat(DirectMemory.of(8192 * MIB, MIB, MIB).mirrorBytes()).isEqualTo(64 * MIB);
    }

    @Test
    void lowerConfiguredValueApplies() {
        DirectMemory less = DirectMemory.of(1024 * MIB, 5 * MIB, 3 * MIB);
        assertThat(less.requestBytes()).isEqualTo(5 * MIB);
        assertThat(less.fetchBytes()).isEqualTo(3 * MIB);
    }
}
