package io.braid.protocol.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HandshakeQueueTest {
    private static final long MS = 1_000_000;

    private final List<Runnable> calls = new ArrayList<>();
    private final List<Integer> started = new ArrayList<>();
    private long nowNs = Long.MAX_VALUE - 50 * MS; // System.nanoTime can overflow at any time
    private long delayNs;
    private final HandshakeQueue line = new HandshakeQueue(
            (task, delay) -> {
                calls.add(task);
                delayNs = delay;
            },
            () -> nowNs);

    private Runnable handshake(int number, long takesNs) {
        return () -> {
            started.add(number);
            nowNs += takesNs;
        };
    }

    /** Runs one iteration of the event loop when it is due. Tasks scheduled meanwhile run in the next. */
    private void pass() {
        nowNs += delayNs;
        List<Runnable> due = new ArrayList<>(calls);
        calls.clear();
        due.forEach(Runnable::run);
    }

    @Test
    void eachIterationStartsTheOldestHandshake() {
        for (int i = 0; i < 4; i++) {
            line.join(handshake(i, 0));
        }
        assertThat(started).isEmpty();
        assertThat(line.size()).isEqualTo(4);

        pass();
        assertThat(started).containsExactly(0);
        line.join(handshake(4, 0));
        for (int i = 1; i <= 4; i++) {
            pass();
            assertThat(started).hasSize(i + 1);
        }
        assertThat(started).containsExactly(0, 1, 2, 3, 4);
        assertThat(calls).isEmpty();
        assertThat(line.size()).isZero();

        line.join(handshake(5, 0));
        pass();
        assertThat(started).endsWith(5);
    }

    @Test
    void removedHandshakeCostsNoTime() {
        Runnable removed = handshake(1, 0);
        Runnable alone = handshake(3, 0);
        line.join(handshake(0, 0));
        line.join(removed);
        line.join(handshake(2, 0));
        line.leave(removed);
        pass();
        pass();
        assertThat(started).containsExactly(0, 2);

        line.join(alone);
        line.leave(alone);
        pass();
        assertThat(calls).isEmpty();
        line.join(handshake(4, 0));
        pass();
        assertThat(started).containsExactly(0, 2, 4);
    }

    @Test
    void handshakesLeaveHalfOfTheTimeToOthers() {
        long startNs = nowNs;
        for (int i = 0; i < 100; i++) {
            line.join(handshake(i, i % 10 == 0 ? 5 * MS : MS / 10));
        }
        long workedNs = 10 * 5 * MS + 90 * MS / 10;
        while (!calls.isEmpty()) {
            pass();
        }
        assertThat(started).hasSize(100);
        assertThat(nowNs - startNs).isBetween(2 * workedNs - 10 * MS, 2 * workedNs + 10 * MS);
    }

    @Test
    void laterHandshakeMessagesCountTowardTheShare() {
        line.join(handshake(0, 0));
        line.work(() -> nowNs += 20 * MS); // verifying a client certificate
        pass();
        assertThat(started).isEmpty();
        assertThat(delayNs).isEqualTo(20 * MS);
        pass();
        assertThat(started).containsExactly(0);
    }

    @Test
    void failedHandshakeDoesNotBlockTheQueue() {
        line.join(() -> {
            throw new IllegalStateException("no context");
        });
        line.join(handshake(1, 0));
        try {
            pass();
        } catch (IllegalStateException e) {
            started.add(0);
        }
        pass();
        assertThat(started).containsExactly(0, 1);
    }
}
