package io.braid.broker.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.shard.erasure.ErasureIndex;
import io.braid.broker.shard.read.CommittedLog;
import io.braid.broker.shard.read.SharedLogSnapshot;
import io.braid.broker.shard.read.ViewMarks;
import io.braid.broker.shard.replica.LogStarts;
import io.braid.log.LogDirectory;
import io.braid.log.SharedLog;
import io.braid.log.config.LogConfig;
import io.braid.log.config.LogListener;
import io.braid.log.entry.EntryBatch;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShardCursorTest {
    @Test
    void moveBetweenTheSnapshotAndTheReadLeavesTheOtherPartitionsReadable(@TempDir Path path) throws Exception {
        try (LogDirectory directory =
                        LogDirectory.open(path, LogConfig.defaults().withMinFreeBytes(0), LogListener.NONE);
                SharedLog log = directory.open(0)) {
            ByteBuffer batch = MemoryRecords.withRecords(0, Compression.NONE, 0, new SimpleRecord(1, new byte[1]))
                    .buffer();
            log.countRecords();
            int batchBytes = batch.remaining();
            EntryBatch entries = new EntryBatch();
            entries.addBatch(log.partitions().findOrAdd(1, 1, 0), 0, batch);
            log.append(entries, 1);
            var snapshot = new SharedLogSnapshot(
                    0, log.entries(), log.epochs().copy(), true, LogStarts.ZERO, new ViewMarks(0), new ErasureIndex());
            var selection = new ScanFetchRequest.Selection(new Uuid(1, 1), RangeSet.range(0, 2), 0, List.of());
            ShardCursor cursor = new ShardCursor(
                    new SelectionScan(selection), new ShardWatch(0, null, false), ShardPosition.start(0));
            cursor.onSnapshot(new CommittedLog(snapshot, 0, snapshot.endOffset()), false);

            cursor.dropMoved();
            new ScanShares(List.of(cursor.scan()), 1 << 20, bytes -> true).read(true);

            assertThat(cursor.result().error()).isEqualTo(Errors.NONE);
            assertThat(cursor.result().batches().sizeInBytes()).isEqualTo(ScannedBatches.PREFIX_BYTES + batchBytes);
        }
    }
}
