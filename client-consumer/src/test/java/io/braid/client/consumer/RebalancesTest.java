package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

/** A delayed task on the application thread must not undo later changes by the group. */
class RebalancesTest {
    private static final PartitionSet SET = PartitionSet.range("t", Uuid.ZERO_UUID, 0, 2);

    private final SharedFetcher shared = new SharedFetcher(new Fetcher(
            new FetchSettings(1000, 1000, 8000, 300, 20, 100, 500, false, false, OffsetReset.earliest()),
            Integer.MAX_VALUE));
    private final AppTasks tasks = new AppTasks(shared::signal);
    private final List<String> notified = new ArrayList<>();
    private final Rebalances rebalances = new Rebalances(
            shared,
            null, // nothing is committed
            tasks,
            new ConsumerMetrics(new SimpleMeterRegistry(), "test"),
            () -> false,
            Duration.ofSeconds(1),
            added -> {},
            removed -> {});

    private void listen() {
        rebalances.listener(new RebalanceListener() {
            @Override
            public void onAssigned(PartitionSet added) {
                notified.add("assigned " + added);
            }

            @Override
            public void onRevoked(PartitionSet revoked) {
                notified.add("revoked " + revoked);
            }

            @Override
            public void onLost(PartitionSet lost) {
                notified.add("lost " + lost);
            }
        });
    }

    private int holds(int partition) {
        return shared.get(fetcher -> fetcher.get(new TopicPartition("t", partition)).holds);
    }

    @Test
    void revocationRemovesPartitionsAfterNotifyingTheApplication() {
        listen();
        rebalances.onAssign(SET, SET);
        tasks.run();
        CompletableFuture<Void> done = rebalances.onRevoke(SET);
        assertThat(holds(0)).isEqualTo(AssignedPartition.HELD_BY_GROUP);
        assertThat(done).isNotDone();

        tasks.run();

        assertThat(done).isCompleted();
        assertThat(notified).containsExactly("assigned t[0-1]", "revoked t[0-1]");
        assertThat(shared.get(Fetcher::assignment).isEmpty()).isTrue();
    }

    @Test
    void revocationSupersededByLossKeepsLaterAssignment() {
        listen();
        rebalances.onAssign(SET, SET);
        tasks.run();
        CompletableFuture<Void> done = rebalances.onRevoke(SET);
        rebalances.onLost(SET);
        rebalances.onAssign(SET, SET);

        tasks.run();

        assertThat(done).isCompleted();
        assertThat(notified).containsExactly("assigned t[0-1]", "lost t[0-1]", "assigned t[0-1]");
        assertThat(shared.get(Fetcher::assignment)).isEqualTo(SET);
        assertThat(holds(0)).isZero();
    }

    @Test
    void partitionsLostAndReassignedDuringOnRevokedStayAssigned() {
        rebalances.listener(new RebalanceListener() {
            @Override
            public void onRevoked(PartitionSet revoked) { // simulates concurrent calls from the event loop
                rebalances.onLost(SET);
                rebalances.onAssign(SET, SET);
            }
        });
        rebalances.onAssign(SET, SET);
        tasks.run();
        CompletableFuture<Void> done = rebalances.onRevoke(SET);

        tasks.run();

        assertThat(done).isCompleted();
        assertThat(shared.get(Fetcher::assignment)).isEqualTo(SET);
        assertThat(holds(1)).isZero();
    }

    @Test
    void assignmentCallbackDoesNotReleasePartitionsBeingRevoked() {
        listen();
        rebalances.onAssign(SET, SET);
        CompletableFuture<Void> done = rebalances.onRevoke(PartitionSet.range("t", Uuid.ZERO_UUID, 1, 2));
        assertThat(holds(1)).isEqualTo(AssignedPartition.HELD_BY_GROUP | AssignedPartition.HELD_UNTIL_NOTIFIED);

        shared.change(fetcher -> notified.clear());
        tasks.run();

        assertThat(done).isCompleted();
        assertThat(notified).containsExactly("assigned t[0-1]", "revoked t[1]");
        assertThat(holds(0)).isZero();
        assertThat(shared.get(Fetcher::assignment)).isEqualTo(PartitionSet.range("t", Uuid.ZERO_UUID, 0, 1));
    }
}
