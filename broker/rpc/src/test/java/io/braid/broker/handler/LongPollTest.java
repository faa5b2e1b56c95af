package io.braid.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.runtime.NodeClock;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LongPollTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final DataSignal signal = new DataSignal(channel.eventLoop());
    private LongPoll poll;
    private long nowMs;
    private int wakes;

    @BeforeEach
    void startPollOf100Ms() {
        channel.freezeTime();
        NodeClock clock = new NodeClock() {
            @Override
            public long nowNs() {
                return TimeUnit.MILLISECONDS.toNanos(nowMs);
            }

            @Override
            public long wallMs() {
                return nowMs;
            }
        };
        poll = new LongPoll(clock, channel.eventLoop(), 100, () -> wakes++);
    }

    @Test
    void parkingAgainKeepsTheDeadline() {
        poll.park(signal, 10, false);
        signal.add(10);
        assertThat(wakesAfter(60)).isEqualTo(1);

        poll.restart(5_000);
        poll.park(signal, 10, false);

        assertThat(poll.leftMs()).isEqualTo(40);
        assertThat(wakesAfter(39)).isEqualTo(1);
        assertThat(wakesAfter(1)).isEqualTo(2);
        assertThat(poll.isDue()).isTrue();
    }

    @Test
    void onlyTheFirstCauseWakes() {
        poll.park(signal, 1, false);

        signal.add(1);
        poll.expire();

        assertThat(wakesAfter(200)).isEqualTo(1);
    }

    @Test
    void expiryDuringAnAttemptStartsNoOtherAndIsFinal() {
        poll.expire();
        poll.restart(5_000);

        assertThat(wakes).isZero();
        assertThat(poll.isDue()).isTrue();
        assertThat(poll.leftMs()).isZero();
    }

    @Test
    void signalDuringThePauseWakesAfterIt() {
        poll.park(signal, 1, true);
        signal.add(1);

        assertThat(wakesAfter(1)).isZero();
        assertThat(wakesAfter(1)).isEqualTo(1);
    }

    @Test
    void closedPollNeitherWakesNorListens() {
        poll.park(signal, 1, true);

        assertThat(poll.close()).isTrue();

        assertThat(wakesAfter(200)).isZero();
        assertThat(signal.isAwaited()).isFalse();
        assertThat(poll.close()).isFalse();
    }

    @Test
    void timerOfClaimedWaitDoesNotEndTheNextWait() {
        poll.parkFor(TimeUnit.MILLISECONDS.toNanos(20), Runnable::run);
        assertThat(poll.claim()).isTrue();
        assertThat(poll.claim()).isFalse();

        poll.parkFor(TimeUnit.MILLISECONDS.toNanos(300), Runnable::run);

        assertThat(wakesAfter(299)).isZero();
        assertThat(wakesAfter(1)).isEqualTo(1);
    }

    @Test
    void failedDownloadEndsAnyWait() {
        CompletableFuture<Void> download = new CompletableFuture<>();
        signal.wakeAfter(Stream.of(download, download));
        poll.park(signal, Integer.MAX_VALUE, false);
        assertThat(download.getNumberOfDependents()).isEqualTo(1);

        download.completeExceptionally(new IllegalStateException());

        assertThat(wakesAfter(0)).isEqualTo(1);
    }

    private int wakesAfter(int ms) {
        nowMs += ms;
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        return wakes;
    }
}
