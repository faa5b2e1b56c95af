package io.braid.broker.http.record.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.http.record.read.CursorText;
import io.braid.broker.http.record.read.ScanWarning;
import io.braid.broker.reader.Fetched;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.cursor.ShardProgress;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class ShardLaneTest {
    private static final long LOG_END = 20;

    /** Returns a response with the first record of each partition. */
    private static ScanFetchResponse.Shard response(long next, int... partitions) {
        ScannedBatches.Builder batches = new ScannedBatches.Builder();
        ByteBuffer batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]))
                .buffer();
        for (int partition : partitions) {
            batches.add(partition, ScannedBatches.Kind.READABLE, 0, batch, 0);
        }
        return new ScanFetchResponse.Shard(Errors.NONE, position(next), LOG_END, false, batches.build());
    }

    private static ShardPosition position(long offset) {
        return new ShardPosition(0, offset, 1);
    }

    /** Reads partitions 1 and 2 of a response that also has partition 3, and resumes from the text of the cursor. */
    private static ShardLane resumed() {
        ShardLane lane = new ShardLane(ShardProgress.at(position(10)));
        lane.onResponse(response(13, 1, 2, 3));
        lane.advance(1);
        lane.advance(1);
        String text = CursorText.ofScan(Cursor.ofScan(List.of(lane.cursor()), Map.of(), Cursor.ANY_TIME));
        return new ShardLane(CursorText.parse(text, CursorText.Form.SCAN, Optional.empty())
                .shards()
                .get(0));
    }

    @Test
    void findsTheMarkInALaterResponse() {
        ShardLane lane = resumed();

        assertThat(lane.onResponse(response(11, 1))).isEmpty();
        assertThat(lane.onResponse(response(13, 2, 3))).isEmpty();

        assertThat(lane.buffered().map(Fetched::partition)).containsExactly(3);
        assertThat(lane.cursor().position()).isEqualTo(position(11));
    }

    @Test
    void rewindsIfTheMarkedRecordWasDeleted() {
        ShardLane lane = resumed();

        assertThat(lane.onResponse(response(11, 1))).isEmpty();
        assertThat(lane.onResponse(response(LOG_END, 3))).contains(ScanWarning.RECORDS_REPEATED);

        assertThat(lane.requestPosition()).isEqualTo(position(10));
        assertThat(lane.atEnd()).isFalse();
    }

    @Test
    void continuesWhereATruncatedLogDiverged() {
        ShardLane lane = resumed();

        assertThat(lane.onResponse(
                        new ScanFetchResponse.Shard(Errors.NONE, position(4), LOG_END, true, ScannedBatches.EMPTY)))
                .contains(ScanWarning.LOG_TRUNCATED);

        assertThat(lane.cursor()).isEqualTo(ShardProgress.at(position(4)));
    }
}
