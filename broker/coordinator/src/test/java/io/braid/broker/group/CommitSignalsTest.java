package io.braid.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.Limit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CommitSignalsTest {
    private final CommitSignals signals = new CommitSignals();

    @Test
    void commitWakesOnlyTheWaitersBelowItsOffset() {
        var passed = signals.beyond("g", "t", 0, 4);
        var others = List.of(
                signals.beyond("g", "t", 0, 5),
                signals.beyond("g", "t", 1, 0),
                signals.beyond("g", "u", 0, 0),
                signals.beyond("h", "t", 0, 0));

        signals.onCommit("g", "t", 0, 5);

        assertThat(passed).isDone();
        assertThat(others).noneMatch(CompletableFuture::isDone);
    }

    @Test
    @Limit(
            kind = Limit.Kind.INPUT,
            of = "Requests that a broker holds until a group commits",
            value = CommitSignals.MAX_WAITERS,
            unit = "requests",
            error = "An immediate response, after which the client polls")
    void waitersAreLimited() {
        var held = IntStream.range(0, CommitSignals.MAX_WAITERS)
                .mapToObj(offset -> signals.beyond("g", "t", 0, offset))
                .toList();
        assertThat(held).noneMatch(CompletableFuture::isDone);
        assertThat(signals.beyond("h", "t", 0, 0)).isDone();

        held.get(0).complete(null);

        assertThat(signals.beyond("h", "t", 0, 0)).isNotDone();
    }
}
