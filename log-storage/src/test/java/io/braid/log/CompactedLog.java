package io.braid.log;

import io.braid.log.compact.CompactionBudget;
import io.braid.log.compact.CompactionLimits;
import io.braid.log.compact.CompactionPolicy;
import io.braid.log.compact.CompactionResult;
import io.braid.log.compact.Keyed;
import io.braid.log.compact.TopicCompaction;
import io.braid.log.disk.DurableFiles;
import io.braid.log.entry.EntryBatch;
import io.braid.log.read.PartitionView;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A base class for tests that need a log with a compacted topic. */
abstract class CompactedLog {
    static final long COMPACTED = 9;
    static final long NEVER = Long.MAX_VALUE;
    static final TopicCompaction EAGER = new TopicCompaction(0, 0, NEVER, NEVER, 0);

    @TempDir
    Path root;

    LogFixture log;
    TopicCompaction settings = EAGER;

    @BeforeEach
    void open() {
        log = new LogFixture(
                root.resolve("0"),
                LogFixture.SMALL.withSegmentBytes(64 << 10, 64 << 10).withCheckpointMinBytes(1));
    }

    @AfterEach
    void close() {
        log.close();
    }

    CompactionPolicy policy() {
        TopicCompaction now = settings;
        return new CompactionPolicy() {
            @Override
            public Optional<TopicCompaction> of(Uuid topic) {
                return topic.getMostSignificantBits() == COMPACTED ? Optional.of(now) : Optional.empty();
            }

            @Override
            public long version() {
                return now.hashCode();
            }
        };
    }

    CompactionResult scan() {
        try {
            log.log.onCommitted(log.log.nextLsn());
            log.maintain();
            CompactionResult result = log.log
                    .compactionScan()
                    .orElseThrow()
                    .run(policy(), CompactionLimits.DEFAULTS, CompactionBudget.UNLIMITED, log.nowMs);
            log.log.onCompacted(result);
            log.maintain();
            return result;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Runs two scans: the first seals the active segment and the second compacts it. */
    CompactionResult compact() {
        scan();
        return scan();
    }

    long append(int partition, SimpleRecord... records) {
        int row = row(partition);
        long offset = log.log.partitions().nextOffset(row);
        append(partition, Keyed.batch(Compression.NONE, offset, 0, records));
        return offset;
    }

    void append(int partition, ByteBuffer batch) {
        EntryBatch entries = new EntryBatch();
        entries.addBatch(row(partition), 0, batch);
        log.append(entries);
    }

    int row(int partition) {
        return log.log.partitions().findOrAdd(COMPACTED, 1, partition);
    }

    PartitionView view(int partition) {
        return log.log.view(row(partition));
    }

    List<String> records(int partition) {
        List<String> texts = new ArrayList<>();
        for (RecordBatch batch : MemoryRecords.readableRecords(ByteBuffer.wrap(log.readAll(view(partition))))
                .batches()) {
            for (Record record : batch) {
                texts.add(record.offset() + ":" + Keyed.text(record.key()) + "=" + Keyed.text(record.value()));
            }
        }
        return texts;
    }

    static SimpleRecord record(String key, String value) {
        return Keyed.record(1000, key, value);
    }

    void removeCheckpoints() throws IOException {
        log.close();
        for (Path path : DurableFiles.list(shard())) {
            if (path.getFileName().toString().startsWith("checkpoint")) {
                Files.delete(path);
            }
        }
        log.open();
    }

    Path shard() {
        return log.path.resolve("shards/0");
    }

    Map<String, String> latest() {
        Map<String, String> latest = new HashMap<>();
        for (String record : records(0)) {
            String[] parts = record.split("[:=]", 3);
            latest.put(parts[1], parts[2]);
        }
        return latest;
    }
}
