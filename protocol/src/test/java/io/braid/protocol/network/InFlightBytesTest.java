package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InFlightBytesTest {
    private final InFlightBytes bytes = new InFlightBytes(1000);
    private final List<String> woken = new ArrayList<>();

    @Test
    void waitersAreWokenOnceAQuarterIsFree() {
        bytes.add(1000);
        assertThat(bytes.full()).isTrue();
        bytes.whenFree(() -> woken.add("a"));
        bytes.whenFree(() -> woken.add("b"));

        bytes.release(249);
        assertThat(woken).isEmpty();
        bytes.release(1);
        assertThat(woken).containsExactly("a", "b");
        bytes.release(750);
        assertThat(woken).hasSize(2);
        assertThat(bytes.usedBytes()).isZero();
    }

    @Test
    void waiterIsWokenImmediatelyIfThereIsRoom() {
        bytes.whenFree(() -> woken.add("now"));
        assertThat(woken).containsExactly("now");
    }

    @Test
    void partialFramesMayGrowToTheLimit() {
        bytes.add(500);
        assertThat(bytes.tryGrow(500)).isTrue();
        assertThat(bytes.tryGrow(1)).isFalse();
        assertThat(bytes.usedBytes()).isEqualTo(1000);
    }

    @Test
    void largeFramesAreGrantedInOrderAndOneAlwaysFits() {
        LargeFrames large = new LargeFrames(100);
        assertThat(large.reserve(300, () -> {})).isTrue();
        assertThat(large.reserve(60, () -> woken.add("a"))).isFalse();
        assertThat(large.reserve(60, () -> woken.add("b"))).isFalse();
        assertThat(large.reserve(10, () -> woken.add("c"))).isFalse();

        large.release(300);
        assertThat(woken).containsExactly("a");
        large.release(60);
        assertThat(woken).containsExactly("a", "b", "c");
        assertThat(large.usedBytes()).isEqualTo(70);
    }

    @Test
    void largeFramesLeaveRoomForOthers() {
        InFlightBytes most = new InFlightBytes(16 << 20);
        assertThat(most.large().reserve(100 << 20, () -> {})).isTrue();
        assertThat(most.full()).isFalse();
        most.add(4 << 20);
        assertThat(most.full()).isTrue();
        most.release(100 << 20);
        assertThat(most.full()).isFalse();
        assertThat(most.usedBytes()).isEqualTo(4 << 20);
    }
}
