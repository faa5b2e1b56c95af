package io.braid.protocol.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.EndOfTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class StreamChangeTest {
    private static final StreamChange CLOSE = StreamChange.of(NamedProducer.of("abc", 1, 2), new byte[] {'7'}, true);
    private static final List<SimpleRecord> RECORDS =
            List.of(new SimpleRecord(1, new byte[1]), new SimpleRecord(1, new byte[2]));

    @Test
    void kafkaClientsReadTheChangeAsAHeaderWithPinnedBytes() {
        ByteBuffer batch = CLOSE.batch(5, (short) 0, RECORDS);
        MemoryRecords records = MemoryRecords.readableRecords(batch);
        records.firstBatch().ensureValid();

        assertThat(records.records())
                .flatMap(record -> List.of(record.headers()))
                .map(header -> header.key() + "=" + HexFormat.of().formatHex(header.value()))
                .containsExactly("braid.stream=21ba7816bf8f01cfea0000000000000001000000000000000237001c");
        assertThat(StreamChange.in(batch, 0)).usingRecursiveComparison().isEqualTo(CLOSE);
        assertThat(StreamChange.closedAt(batch, 0)).isEqualTo(2);
    }

    @Test
    void largestMarkerIsACommitMarkerAtTheFinalOffset() {
        ByteBuffer marker = StreamChange.of(CLOSE.producer(), new byte[StreamChange.MAX_STREAM_SEQ_BYTES], true)
                .marker(1);
        BatchHeader.setBaseOffset(marker, 0, 9);

        assertThat(EndOfTransaction.isMarker(marker, 0)).isTrue();
        assertThat(EndOfTransaction.commits(marker, 0)).isTrue();
        assertThat(StreamChange.closedAt(marker, 0)).isEqualTo(9);
    }

    @Test
    void markerForARemovedBatchKeepsItsOffsets() {
        ByteBuffer batch = CLOSE.batch(5, (short) 0, RECORDS);
        BatchHeader.setBaseOffset(batch, 0, 9);

        ByteBuffer marker = CLOSE.markerFor(batch, 0);

        MemoryRecords.readableRecords(marker).firstBatch().ensureValid();
        assertThat(EndOfTransaction.isMarker(marker, 0)).isTrue();
        assertThat(BatchHeader.baseOffset(marker, 0)).isEqualTo(9);
        assertThat(StreamChange.closedAt(marker, 0)).isEqualTo(11);
        assertThat(StreamChange.in(marker, 0).producer()).isEqualTo(CLOSE.producer());
    }

    @Test
    void markerForARemovedBatchKeepsEveryStreamSeq() {
        for (int length = 1; length <= StreamChange.MAX_STREAM_SEQ_BYTES; length++) {
            StreamChange change = StreamChange.of(CLOSE.producer(), new byte[length], false);

            ByteBuffer marker = change.markerFor(change.batch(5, (short) 0, RECORDS), 0);

            assertThat(EndOfTransaction.isMarker(marker, 0)).isTrue();
            assertThat(EndOfTransaction.commits(marker, 0)).isTrue();
            assertThat(StreamChange.in(marker, 0)).usingRecursiveComparison().isEqualTo(change);
        }
    }

    @Test
    void forwardedHeaderChangesNothing() {
        List<SimpleRecord> forwarded = new ArrayList<>();
        MemoryRecords.readableRecords(CLOSE.batch(5, (short) 0, RECORDS))
                .records()
                .forEach(record -> forwarded.add(new SimpleRecord(record)));

        assertThat(StreamChange.closedAt(StreamChange.NONE.batch(6, (short) 0, forwarded), 0))
                .isEqualTo(-1);
    }

    @Test
    void mutatedBatchHasNoChangeOrOneThatFitsAMarker() {
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            ByteBuffer batch = CLOSE.batch(5, (short) 0, RECORDS);
            random.ints(3, 0, batch.limit()).forEach(at -> batch.put(at, (byte) random.nextInt()));

            assertThat(EndOfTransaction.isMarker(StreamChange.in(batch, 0).marker(1), 0))
                    .isTrue();
        }
    }
}
