package io.braid.broker.group.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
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
}
