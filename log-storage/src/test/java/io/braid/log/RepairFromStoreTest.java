package io.braid.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.log.disk.CorruptBatchException;
import io.braid.log.disk.DurableFiles;
import io.braid.log.files.LogFiles;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.StoreException;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A sole replica keeps all its archived segments, and repairs them from the store. */
@Tag("integration")
class RepairFromStoreTest {
    private static final PartitionKey BUSY = new PartitionKey(ArchivedShard.LOCAL, 1, 0);
    private static final PartitionKey QUIET = new PartitionKey(ArchivedShard.LOCAL, 2, 0);

    private ArchivedShard shard;
    private ArchivedRecords records;
    private ArchivedShard.Replica replica;
    private List<Path> segments;

    @BeforeEach
    void archive(@TempDir Path root) throws IOException {
        shard = new ArchivedShard(root, 1, false, true);
        records = new ArchivedRecords(shard);
        replica = shard.leader;
        shard.enable();
        shard.elect(replica);
        for (int round = 0; round < 3; round++) {
            write(15);
            records.write(QUIET, "k", 10);
            shard.settle();
        }
        segments = DurableFiles.list(replica.directory()).stream()
                .filter(file ->
                        file.toString().endsWith(".log") && file.toFile().length() > 50_000)
                .sorted()
                .toList();
        assertThat(replica.status().frontierLsn()).isZero();
    }

    @AfterEach
    void close() throws IOException {
        shard.close();
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            records.write(BUSY, "k", 20_000);
        }
    }

    private static void corruptFirstValue(Path file) throws IOException {
        int position = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf(ArchivedRecords.markOf(BUSY));
        DurableFiles.overwrite(file, position, ByteBuffer.allocate(1));
    }

    private void readCorruptBatch() throws IOException {
        assertThatThrownBy(() -> records.check(replica, BUSY)).hasCauseInstanceOf(CorruptBatchException.class);
        shard.settle();
    }

    private List<String> objects() {
        return shard.store.keys().stream()
                .filter(key -> key.endsWith(".segment"))
                .toList();
    }

    private void assertRepaired() throws IOException {
        assertThat(replica.log().damage().describe()).isEmpty();
        records.checkAll();
        write(12);
        records.write(QUIET, "k", 10);
        shard.settle();
        replica.kill();
        shard.settle();
        assertThat(replica.status().failure()).isNull();
        assertThat(replica.corruptFiles()).isEmpty();
        records.checkAll();
    }

    @Test
    void corruptBatchIsPatched() throws IOException {
        byte[] intact = Files.readAllBytes(segments.get(2));
        corruptFirstValue(segments.get(2));

        readCorruptBatch();

        assertThat(segments.get(2)).hasBinaryContent(intact);
        assertRepaired();
    }

    @Test
    void segmentAndObjectThatAreCorruptInDifferentPlacesRepairEachOther() throws IOException {
        corruptFirstValue(segments.get(0));
        shard.store.flip(replica.objectsAboveFrontier().get(0), 250_000);
        replica.log().archive().checkNow(true);

        readCorruptBatch();
        shard.settle();

        assertThat(replica.damage().objects()).isZero();
        assertRepaired();
    }

    @Test
    void truncatedSegmentIsReplacedOnlyAfterTheStoreIsVerified() throws IOException {
        DurableFiles.truncate(segments.get(2), 30_000);
        shard.store.inject(Fault.DOWN);
        readCorruptBatch();
        assertThat(segments.get(2)).exists();

        shard.store.inject(Fault.NONE);
        shard.settle();

        assertThat(segments.get(2)).doesNotExist();
        assertRepaired();
    }

    @ParameterizedTest
    @CsvSource({"truncated, 0", "truncated, 5", "missing, 2", "missing with its index, 2", "missing with its index, 5"})
    void recoveryReplacesALostSegmentOnceTheStoreResponds(String how, int number) throws IOException {
        Path file = segments.get(number);
        replica.log().close();
        if (how.equals("truncated")) {
            DurableFiles.truncate(file, 30_000);
        } else {
            Files.delete(file);
        }
        if (how.endsWith("index")) {
            Files.delete(LogFiles.index(file));
        }
        shard.store.inject(Fault.DOWN);
        assertThatThrownBy(() -> replica.files.directory.open(0)).isInstanceOf(StoreException.class);

        shard.store.inject(Fault.NONE);
        replica.restartWithout("");

        assertRepaired();
    }

    @Test
    void recoveryKeepsTheSegmentsIfTheObjectsAreLostToo() throws IOException {
        replica.files.close();
        DurableFiles.truncate(segments.get(2), 30_000);
        shard.store.delete(objects());

        replica.files.open();

        assertThat(replica.log().lostEntries()).isPresent();
        assertThat(segments).allMatch(Files::exists);
    }
}
