package io.braid.log.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.catalog.CatalogEntry;
import io.braid.log.disk.DurableFiles;
import io.braid.log.index.SegmentInfo;
import io.braid.log.remote.RemoteSettings;
import io.braid.log.remote.RemoteStorage;
import io.braid.log.remote.RemoteWaits;
import io.braid.log.remote.SegmentData;
import io.braid.log.remote.ShardObjects;
import io.braid.log.segment.ArchivedSegments;
import io.braid.log.sorted.SortedWriter;
import io.braid.log.store.MemoryStore;
import io.braid.log.table.CopyState;
import io.braid.log.table.PartitionKey;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ObjectWriterTest {
    @TempDir
    Path directory;

    /** A negative position counts from the end of the index. */
    @ParameterizedTest
    @CsvSource({"true, 3", "true, 150001", "true, -5", "false, 150001", "false, -5"})
    void corruptScratchFileFailsTheUpload(boolean compress, long position) throws IOException {
        try (RemoteStorage remote = new RemoteStorage(
                NodeRuntime.SYSTEM,
                new MemoryStore(),
                new RemoteSettings(compress, 1 << 20, 1000, 0, 0, 0),
                () -> directory.resolve("scratch"),
                () -> "cluster",
                () -> 0)) {
            ObjectWriter objects = new ObjectWriter(new ShardObjects(remote, 0, directory), 0);
            assertThat(upload(objects, position, 0)).isPositive();
            assertThatThrownBy(() -> upload(objects, position, 1)).isInstanceOf(IOException.class);
        }
    }

    private static long upload(ObjectWriter objects, long position, int flippedBits) throws IOException {
        try (SortedWriter writer = objects.create(0, List.of())) {
            writer.begin(new PartitionKey(1, 1, 0), -1, CopyState.NONE);
            writer.add(
                    0,
                    MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[200_003]))
                            .buffer());
            SortedWriter.Written written =
                    writer.complete(new SegmentInfo(0, 0, 0, 1, 0, 0, CatalogEntry.SHARED), 0, ArchivedSegments.NONE);
            int at = (int) (position < 0 ? written.info().endPosition() + written.indexBytes() + position : position);
            byte[] changed = {(byte) (Files.readAllBytes(written.file())[at] ^ flippedBits)};
            DurableFiles.overwrite(written.file(), at, ByteBuffer.wrap(changed));
            return RemoteWaits.during(() -> false, () -> objects.upload(written, SegmentData.FILE))
                    .sizeBytes();
        }
    }
}
