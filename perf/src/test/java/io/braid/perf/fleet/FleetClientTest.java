package io.braid.perf.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.perf.measure.Brokers;
import io.braid.perf.measure.load.LoadTopics;
import io.braid.perf.wire.RecordPattern;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that the writer and the reader detect a broker's mistakes. Each partition starts with three records. */
@Timeout(30)
class FleetClientTest {
    private static final int PARTITIONS = 5;
    private static final Cleanup KEEP_ALL = Cleanup.of(Map.of());
    private static final Cleanup COMPACT = Cleanup.of(Map.of("cleanup.policy", "compact"));

    private final RecordPattern pattern = new RecordPattern(100, new byte[] {'k'});
    private final Ledger ledger = new Ledger(PARTITIONS);
    private FakeBroker broker;
    private Router router;
    private FleetWriter writer;

    @BeforeEach
    void writeThreeRounds() throws IOException, InterruptedException {
        broker = new FakeBroker();
        Retries retries = new Retries(Duration.ofSeconds(20));
        router = new Router(Brokers.at(broker.address()), new LoadTopics("fleet", PARTITIONS, PARTITIONS, 1), retries);
        writer = new FleetWriter(router, ledger, pattern, new AtomicLong());
        writer.initProducers(2);
        for (int round = 0; round < 3; round++) {
            writer.writeInOrder(PARTITIONS, false);
        }
    }

    @AfterEach
    void close() throws IOException {
        router.close();
        broker.close();
    }

    private long verify(Cleanup cleanup) throws InterruptedException {
        return new FleetReader(router, ledger, pattern, cleanup).verify(0, new AtomicLong());
    }

    @Test
    void producersTakeTurnsAndRetryWithTheSameSequence() throws InterruptedException {
        broker.dropNextResponse.set(true);

        writer.writeAtRandom(PARTITIONS);

        assertThat(broker.logs.get(4)).map(FakeBroker::identity).containsExactly("0:0", "1:0", "0:1", "1:1");
        assertThat(verify(KEEP_ALL)).isEqualTo(ledger.records()).isEqualTo(4 * PARTITIONS);
    }

    @Test
    void lostLastRecordIsDetectedByTheReaderAndByTheNextWrite() {
        broker.logs.get(1).remove(2);

        assertThatThrownBy(() -> verify(KEEP_ALL)).hasMessageContaining("fleet-0-1 ends at offset 2");
        broker.logs.get(1).remove(1);
        assertThatThrownBy(() -> writer.writeAtRandom(PARTITIONS))
                .hasMessageContaining("assigned offset 1 instead of 3");
    }

    @Test
    void gapIsAllowedOnlyByCompaction() throws InterruptedException {
        broker.logs.get(1).set(1, null);

        assertThat(verify(COMPACT)).isEqualTo(COMPACT.liveRecords(ledger, PARTITIONS, 0));
        assertThatThrownBy(() -> verify(KEEP_ALL)).hasMessageContaining("returned offset 2 instead of 1");
    }

    @Test
    void recordThatWasDeletedEarlyIsMissingFromTheCount() throws InterruptedException {
        broker.logs.get(1).set(0, null);

        assertThat(verify(KEEP_ALL)).isEqualTo(ledger.records() - 1);
    }

    @Test
    void recordOfAnotherPartitionIsDetected() {
        broker.logs.get(1).set(2, broker.logs.get(2).get(2));

        assertThatThrownBy(() -> verify(KEEP_ALL)).hasMessageContaining("wrong value at offset 2");
    }

    @Test
    void recordsAreLiveUntilTheyExpire() {
        Cleanup minute = Cleanup.of(Map.of("retention.ms", "60000"));
        Ledger old = new Ledger(PARTITIONS);
        old.add(new int[] {0, 1}, 100_900);
        old.add(new int[] {0}, 101_000);

        assertThat(minute.liveRecords(old, PARTITIONS, 159_000)).isEqualTo(3);
        assertThat(minute.liveRecords(old, PARTITIONS, 160_950)).isEqualTo(1);
    }
}
