package io.braid.broker.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.log.table.StreamState;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamCheckTest {
    /** The stream's last append was from producer a, with epoch 2, sequence 5 and the stream sequence m. */
    @ParameterizedTest
    @CsvSource({
        "false, a, 2, 6, n, false, ACCEPTED",
        "false, a, 2, 6, é, false, ACCEPTED",
        "false, a, 2, 6, m, false, STALE_STREAM_SEQ",
        "false, a, 2, 5, m, false, DUPLICATE",
        "false, a, 2, 1, '', false, DUPLICATE",
        "false, a, 2, 7, '', false, SEQUENCE_GAP",
        "false, a, 1, 6, '', false, STALE_EPOCH",
        "false, a, 3, 0, '', false, ACCEPTED",
        "false, a, 3, 6, '', false, EPOCH_NOT_AT_ZERO",
        "false, b, 9, 0, '', false, ACCEPTED",
        "false, b, 9, 1, '', false, SEQUENCE_GAP",
        "false, a, 2, 9, '', true, ACCEPTED",
        "false, a, 3, 9, '', true, ACCEPTED",
        "false, a, 2, 5, '', true, DUPLICATE",
        "false, a, 2, 4, '', true, STALE_SEQUENCE",
        "true, a, 2, 5, m, false, DUPLICATE",
        "true, a, 2, 4, '', false, CLOSED",
        "true, a, 2, 6, '', false, CLOSED",
        "true, b, 2, 5, '', false, CLOSED",
        "true, a, 1, 6, '', false, STALE_EPOCH"
    })
    void decidesAnAppend(
            boolean closed,
            String name,
            long epoch,
            long sequence,
            String streamSeq,
            boolean sparse,
            Outcome expected) {
        StreamState state = StreamState.NONE.after(
                StreamChange.of(NamedProducer.of("a", 2, 5), new byte[] {'m'}, closed)
                        .batch(1, (short) 0, List.of(new SimpleRecord(new byte[1]))),
                0);
        StreamChange change = StreamChange.of(
                        NamedProducer.of(name, epoch, sequence), streamSeq.getBytes(StandardCharsets.UTF_8), false)
                .with(sparse ? StreamChange.SPARSE : 0);

        assertThat(new StreamCheck(change, -1, false, 0).decide(state)).isEqualTo(expected);
    }

    /** The time to live is 1,000 ms. */
    @ParameterizedTest
    @CsvSource({
        "0, 9000, false, true, false, true",
        "500, 500, true, true, false, false",
        "500, 1499, true, true, false, true",
        "500, 1499, false, true, false, false",
        "500, 1500, true, true, true, false",
        "500, 1500, true, false, false, true"
    })
    void useRenewsOnlyALiveStream(
            long usedUntilMs, long nowMs, boolean touches, boolean mayExpire, boolean expired, boolean renews) {
        StreamState state = new StreamState(0, -1, -1, usedUntilMs, new byte[0], List.of());
        StreamCheck check = new StreamCheck(touches ? StreamChange.TOUCH : StreamChange.QUERY, 1000, mayExpire, nowMs);

        assertThat(check.isExpired(state)).isEqualTo(expired);
        assertThat(check.renews(state)).isEqualTo(renews);
    }
}
