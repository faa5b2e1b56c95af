package io.braid.broker.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.ShardCall.Delivery;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardCallTest {
    private final List<String> results = new ArrayList<>();
    private final List<Consumer<String>> waiting = new ArrayList<>();
    private ManualShard shard;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        shard = new ManualShard(directory, 1);
        shard.assign(ManualShard.assignment(1, 0, 1));
    }

    @AfterEach
    void close() throws Exception {
        shard.close();
    }

    @Test
    void fullQueueFailsAQueuedCallAndDelaysAControlCall() {
        while (shard.thread.submit(nowMs -> {})) {}

        call(Delivery.QUEUED, (host, respond, nowMs) -> respond.accept("queued"));
        call(Delivery.CONTROL, (host, respond, nowMs) -> respond.accept("control"));
        shard.poll();

        assertThat(results).containsExactly("unavailable", "control");
    }

    @Test
    void exceptionFailsItsOwnCallAndTheWaitingOnesOnce() {
        call(Delivery.QUEUED, (host, respond, nowMs) -> waiting.add(respond));
        shard.advance(1_000);
        assertThat(results).isEmpty();

        call(Delivery.QUEUED, (host, respond, nowMs) -> {
            throw new IllegalStateException("planted");
        });
        shard.advance(1_000);
        waiting.get(0).accept("late");

        assertThat(results).containsExactly("unavailable", "unavailable");
    }

    @Test
    void replacingTheLogFailsOnlyTheCallsWithoutAResult() throws Exception {
        call(Delivery.QUEUED, (host, respond, nowMs) -> waiting.add(respond));
        call(Delivery.QUEUED, (host, respond, nowMs) -> waiting.add(respond));
        shard.poll();
        waiting.get(0).accept("done");

        shard.reopen();

        assertThat(results).containsExactly("done", "unavailable");
    }

    private void call(Delivery delivery, ShardCall.Work<String> work) {
        new ShardCall<>("unavailable", results::add).submit(shard.host, delivery, work);
    }
}
