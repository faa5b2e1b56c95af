package io.braid.broker.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.page.PartitionCursor;
import io.braid.protocol.page.TopicSum;
import io.braid.protocol.page.TopicSumsRequest;
import io.braid.protocol.page.TopicSumsResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class TopicSumsTest {
    private static final PartitionCursor START = PartitionCursor.START;
    private static final PartitionCursor MIDDLE = new PartitionCursor("a.m", 0);
    private static final PartitionCursor END = new PartitionCursor("a.z", 0);

    private final TopicSums query = new TopicSums("a.", "", true);

    /** Returns a broker with one topic and ten records on each page. The map has the next cursor of each page. */
    private static RequestSender broker(Map<PartitionCursor, PartitionCursor> pages) {
        return (request, version) -> CompletableFuture.completedFuture(new TopicSumsResponse(
                List.of(new TopicSum("a.", 1, 2, 10, 100, 10)), pages.get(((TopicSumsRequest) request).from())));
    }

    @Test
    void otherBrokersAddOnlyTheirRecordsEvenIfTheyNeedMorePages() {
        List<RequestSender> brokers = List.of(broker(Map.of(START, END)), broker(Map.of(START, MIDDLE, MIDDLE, END)));

        TopicSums.Range range = query.range(brokers, START, START).join();

        assertThat(range.sums()).containsExactly(new TopicSum("a.", 1, 2, 30, 300, 30));
        assertThat(range.next()).isEqualTo(END);
    }

    @Test
    void errorOfAnyBrokerFailsTheRange() {
        RequestSender failing = (request, version) ->
                CompletableFuture.completedFuture(new TopicSumsResponse(Errors.BROKER_NOT_AVAILABLE));

        var range = query.range(List.of(broker(Map.of(START, START)), failing), START, START);

        assertThatThrownBy(range::join).hasCause(Errors.BROKER_NOT_AVAILABLE.exception());
    }
}
