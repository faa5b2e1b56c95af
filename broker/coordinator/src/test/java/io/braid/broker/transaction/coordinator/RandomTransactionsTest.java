package io.braid.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.transaction.Joined;
import io.braid.broker.transaction.Participant;
import io.braid.broker.transaction.TransactionEnd;
import io.braid.broker.transaction.coordinator.TransactionDriver.Sent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A seeded simulation of producers, coordinator failovers, and shards that receive markers late, twice or never. Every
 * transaction must be atomic and match the outcome that its producer received.
 */
class RandomTransactionsTest {
    private static final int STEPS = 400;
    private static final int SHARDS = 4;
    private static final int RUNS = 60;

    private final TransactionDriver driver = new TransactionDriver();
    private final List<Effects.MarkerRequest> late = new ArrayList<>();
    private final Map<Integer, Map<Long, Open>> shards = new HashMap<>();
    private final Map<Integer, Boolean> acknowledged = new HashMap<>();
    private final Map<Integer, List<Boolean>> ends = new HashMap<>();
    private Random random;
    private int transactions;

    /** A producer's open transaction in a shard. */
    private record Open(int transaction, long stamp, short epoch) {}

    /** A producer and its open transaction, or -1 if it has none. */
    private static final class Producer {
        ProducerIdentity identity;
        int transaction = -1;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void transactionsAreAtomic(boolean epochs) {
        for (int seed = 0; seed < RUNS; seed++) {
            new RandomTransactionsTest().run(seed, epochs);
        }
    }

    private void run(int seed, boolean epochs) {
        random = new Random(seed);
        Producer producer = new Producer();
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0 -> driver.restart();
                case 1 -> driver.advance(random.nextInt(3000));
                case 2 -> restart(producer);
                case 3, 4 -> end(producer, epochs);
                case 5, 6, 7 -> deliver();
                default -> write(producer, epochs);
            }
        }
        settle();
        assertThat(shards.values()).as("open transactions, seed " + seed).allMatch(Map::isEmpty);
        ends.forEach((transaction, outcomes) -> {
            assertThat(outcomes)
                    .as("transaction " + transaction + " seed " + seed)
                    .containsOnly(outcomes.get(0));
            if (acknowledged.containsKey(transaction)) {
                assertThat(outcomes.get(0))
                        .as("acknowledged outcome, seed " + seed)
                        .isEqualTo(acknowledged.get(transaction));
            }
        });
        assertThat(ends).as("seed " + seed).isNotEmpty();
    }

    private void restart(Producer producer) {
        Sent<ProducerIdentity> sent = driver.init("t");
        driver.acknowledgeMarkersWith(this::applyMarker);
        producer.transaction = -1;
        producer.identity = sent.isDone() && sent.error == Errors.NONE ? sent.response : null;
    }

    private void write(Producer producer, boolean epochs) {
        if (producer.identity == null) {
            restart(producer);
            return;
        }
        int shard = random.nextInt(SHARDS);
        if (!epochs && driver.adding("t", producer.identity, shard).error != Errors.NONE) {
            producer.identity = null;
            return;
        }
        Sent<Joined> join = driver.join("t", producer.identity, shard, !epochs);
        if (!join.isDone() || join.response.error() != Errors.NONE) {
            producer.identity = null; // the producer gives up and reinitializes
            return;
        }
        if (producer.transaction < 0) {
            producer.transaction = transactions++;
        }
        Open open = new Open(producer.transaction, join.response.stamp(), producer.identity.epoch());
        Open before = shards.computeIfAbsent(shard, id -> new HashMap<>()).put(producer.identity.id(), open);
        assertThat(before == null || before.transaction() == open.transaction())
                .as("the previous transaction has completed")
                .isTrue();
    }

    private void end(Producer producer, boolean epochs) {
        if (producer.identity == null || producer.transaction < 0) {
            return;
        }
        boolean commit = random.nextBoolean();
        Sent<ProducerIdentity> sent = driver.end("t", producer.identity, commit, epochs);
        if (sent.error == Errors.NONE) {
            acknowledged.put(producer.transaction, commit);
            producer.identity = sent.response;
        } else {
            producer.identity = null;
        }
        producer.transaction = -1;
    }

    /** Delivers, drops or duplicates messages. */
    private void deliver() {
        while (!driver.markerRequests.isEmpty()) {
            Effects.MarkerRequest order = driver.markerRequests.poll();
            late.add(order);
            List<Participant> reached = new ArrayList<>(order.participants());
            reached.removeIf(any -> random.nextInt(3) == 0);
            List<Participant> lost = new ArrayList<>(order.participants());
            lost.removeAll(reached);
            reached.forEach(one -> applyMarker(one, order.end()));
            driver.respond(
                    new MarkerResults(order.transactionalId(), order.end().stamp(), reached, lost));
        }
        if (!late.isEmpty() && random.nextInt(3) == 0) {
            Effects.MarkerRequest retry = late.get(random.nextInt(late.size()));
            retry.participants().forEach(one -> applyMarker(one, retry.end()));
        }
    }

    private void settle() {
        driver.advance(TransactionDriver.TIMEOUT_MS + 10_000);
        for (int i = 0; i < 5; i++) {
            driver.acknowledgeMarkersWith(this::applyMarker);
            driver.advance(5000);
        }
    }

    /** Applies a marker as a shard would. */
    private void applyMarker(Participant shard, TransactionEnd end) {
        Map<Long, Open> held = shards.getOrDefault(shard.id(), new HashMap<>());
        Open open = held.get(end.producerId());
        if (open != null && open.stamp() <= end.stamp()) {
            assertThat(end.producerEpoch()).isGreaterThanOrEqualTo(open.epoch());
            held.remove(end.producerId());
            ends.computeIfAbsent(open.transaction(), id -> new ArrayList<>()).add(end.commit());
        }
    }
}
