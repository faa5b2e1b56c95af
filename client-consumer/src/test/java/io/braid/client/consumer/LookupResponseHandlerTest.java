package io.braid.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.client.consumer.AssignedPartition.Stage;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests partitions that change while their lookup is in flight. */
class LookupResponseHandlerTest {
    private static final TopicPartition AT = new TopicPartition("t", 0);

    private final Fetcher fetcher = new Fetcher(
            new FetchSettings(
                    4 << 20, 1 << 20, 32 << 20, 0, 20_000_000, 1_000_000_000, 0, false, false, OffsetReset.latest()),
            Integer.MAX_VALUE);
    private AssignedPartition partition;

    @BeforeEach
    void assign() {
        lead(1, 1);
        fetcher.add(PartitionSet.range("t", Uuid.ZERO_UUID, 0, 1), false, 0);
        partition = fetcher.get(AT);
    }

    private void lead(int leader, int epoch) {
        fetcher.onRouting(Tables.of("t", Tables.ID, epoch, leader), 0);
    }

    /** Returns the serial number of the partition's lookup. */
    private int request(Stage stage) {
        assertThat(fetcher.positions.takeUnsettled(stage)).containsExactly(partition);
        return partition.lookups;
    }

    private void fetch(SimulatedLog log) {
        FetchSession session = fetcher.sessions.sendable(0).get(0);
        FetchSession.Call call = fetcher.sessions.next(session, (short) 17);
        FetchableTopicResponse topic = new FetchableTopicResponse().setTopicId(Tables.ID);
        topic.partitions()
                .add(new PartitionData()
                        .setHighWatermark(log.end())
                        .setRecords(log.read(partition.fetchOffset, 1).orElseThrow()));
        FetchResponseData response = new FetchResponseData().setSessionId(7);
        response.responses().add(topic);
        fetcher.onResponse(call, response, new Frame(1_000, () -> {}), 0);
    }

    @Test
    void responseFromFormerLeaderDoesNotValidatePosition() {
        fetcher.positions.seek(partition, 5, 0, 0);
        int former = request(Stage.NEEDS_VALIDATION);
        lead(2, 2);
        int next = request(Stage.NEEDS_VALIDATION);

        fetcher.lookups.onEpochEnd(partition, former, 0, 100, 0);
        assertThat(partition.stage).isEqualTo(Stage.NEEDS_VALIDATION);

        fetcher.lookups.onEpochEnd(partition, next, 0, 3, 0);
        assertThat(partition.position).as("the new leader's log was truncated").isEqualTo(3);
    }

    /** Leaders do not know epoch -1, so their response would be mistaken for a truncation. */
    @Test
    void positionWithoutEpochIsNotValidatedAfterFetchedDataIsDiscarded() {
        SimulatedLog log = new SimulatedLog();
        log.append(new Random(1));
        fetcher.positions.seek(partition, 0, AssignedPartition.NO_EPOCH, 0);
        fetch(log);
        lead(2, 2);
        assertThat(partition.stage).isEqualTo(Stage.NEEDS_VALIDATION);

        fetcher.pause(partition, true, 0);
        fetcher.pause(partition, false, 0);

        assertThat(fetcher.positions.unsettled()).isFalse();
        assertThat(partition.fetchOffset).isZero();
        assertThat(fetcher.sessions.sendable(0)).extracting(s -> s.broker).containsExactly(2);
    }

    @Test
    void failedLookupDoesNotReplaceTheErrorThatStoppedThePartition() {
        fetcher.positions.seek(partition, 5, 0, 0);
        int lookup = request(Stage.NEEDS_VALIDATION);
        RuntimeException reason = new UnreadableRecordException(AT, 5, 6, "damaged", null);
        fetcher.positions.fail(partition, reason, 0);

        fetcher.lookups.onLookupFailed(partition, lookup, new TopicAuthorizationException("t"), 0);

        assertThat(fetcher.failure()).isSameAs(reason);
        assertThat(fetcher.positions.unsettled()).isFalse();
    }
}
