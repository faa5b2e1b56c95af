package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.routing.BrokerNode;
import java.util.List;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(30)
class RecordLocksTest {
    private static final long MS = 1_000_000;
    private static final TopicIdPartition PARTITION = new TopicIdPartition(Uuid.ONE_UUID, 0, "jobs");

    private long nowNs;
    private final RecordLocks locks = new RecordLocks(2, 500, 60_000 * MS, () -> nowNs);

    private void acquire(int broker, long... offsets) {
        var grant = new RecordLock.Grant(new BrokerNode(broker, "127.0.0.1", 1, ""), 30_000 * MS);
        for (long offset : offsets) {
            locks.add(new RecordLock(new RecordLock.Id(PARTITION, offset), 1, null, grant, nowNs));
        }
    }

    private List<String> sentAfter(long ms) {
        nowNs += ms * MS;
        locks.maintain();
        return locks.takeAcknowledgements().stream()
                .map(next -> next.outcome() + " " + next.lock().id.offset() + " to "
                        + next.broker().id())
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"0, 502", "10, 12", "1000, 2"})
    void demandFollowsTheHandlingTime(long handlingMs, int demand) throws Exception {
        assertThat(locks.demand()).isEqualTo(2);
        acquire(1, 0);
        RecordLock lock = locks.take();
        nowNs += handlingMs * MS;
        locks.finish(lock, ShareOutcome.ACCEPT);

        assertThat(locks.demand()).isEqualTo(demand);
    }

    @Test
    void runningRecordsAreRenewedAndWaitingRecordsReturned() throws Exception {
        acquire(1, 0, 1, 2);
        locks.take();
        locks.take();

        assertThat(sentAfter(999)).isEmpty();
        assertThat(sentAfter(1)).containsExactly("RETURN 2 to 1");
        assertThat(sentAfter(9_000)).containsExactly("RENEW 0 to 1", "RENEW 1 to 1");
        assertThat(locks.demand()).isZero();
    }

    @Test
    void overdueHandlerCannotAcknowledgeTheNextDelivery() throws Exception {
        acquire(1, 0);
        RecordLock overdue = locks.take();
        assertThat(sentAfter(60_001)).containsExactly("RELEASE 0 to 1");

        acquire(1, 0);
        locks.finish(overdue, ShareOutcome.ACCEPT);

        assertThat(overdue.lost).isTrue();
        assertThat(sentAfter(0)).isEmpty();
    }

    @Test
    void runningHandlerGetsTheLockFromTheNewLeader() throws Exception {
        acquire(1, 0, 1);
        RecordLock running = locks.take();
        locks.lose(lock -> true);

        acquire(2, 0, 5);
        locks.finish(running, ShareOutcome.ACCEPT);

        assertThat(sentAfter(0)).containsExactly("RETURN 1 to 1", "ACCEPT 0 to 2");
        assertThat(locks.take().id.offset()).isEqualTo(5);
    }

    @Test
    void stopReturnsWaitingAndLateRecords() throws Exception {
        acquire(1, 0);
        locks.stop();
        acquire(1, 1);

        assertThat(locks.take()).isNull();
        assertThat(sentAfter(0)).containsExactly("RETURN 0 to 1", "RETURN 1 to 1");
    }

    @Test
    void afterARetryOnlyAFreeThreadCausesAFetch() throws Exception {
        acquire(1, 0, 1);
        RecordLock first = locks.take();
        locks.finish(first, ShareOutcome.RELEASE);
        locks.add(new RecordLock(first.id, 2, null, first.grant, nowNs));
        assertThat(locks.demand()).isZero();

        locks.finish(locks.take(), ShareOutcome.ACCEPT);

        assertThat(locks.demand()).isEqualTo(501);
    }
}
