package io.braid.broker.coordinator;

import io.braid.protocol.message.MalformedException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;

/**
 * Decodes the batches of a loading partition on the reader thread and passes the records on for replay. Only a few
 * chunks are in flight at a time; the reader blocks until earlier ones have been applied.
 */
final class RecordSink<R> implements CoordinatorLog.Sink {
    private static final int MAX_CHUNKS_IN_FLIGHT = 4;

    /** Long enough for the merge of a partition's largest runs, for which the replay may pause. */
    private static final long WAIT_S = 120;

    private final RecordFormat<R> format;
    private final PartitionLoader<R, ?> loader;
    private final Semaphore chunkPermits = new Semaphore(MAX_CHUNKS_IN_FLIGHT);

    /** The position of the checkpoint until its batch has been found, and then null. */
    private CoordinatorPosition checkpoint;

    private CoordinatorPosition last;
    private long count;
    private boolean outdated;
    private boolean failed;

    /** @param checkpoint the position after which the replay starts, or null to replay the entire log */
    RecordSink(RecordFormat<R> format, CoordinatorPosition checkpoint, PartitionLoader<R, ?> loader) {
        this.checkpoint = checkpoint;
        this.format = format;
        this.loader = loader;
    }

    @Override
    public boolean batches(ByteBuffer batches) {
        try {
            List<R> records = new ArrayList<>();
            for (MutableRecordBatch batch :
                    MemoryRecords.readableRecords(batches).batches()) {
                last = CoordinatorPosition.of(batch);
                if (checkpoint != null) {
                    if (last.equals(checkpoint)) {
                        checkpoint = null;
                    } else if (last.nextOffset() > checkpoint.baseOffset()) {
                        mismatch();
                        return false;
                    }
                    continue;
                }
                outdated |= decode(format, batch, records::add);
                count += batch.countOrNull();
            }
            if (!chunkPermits.tryAcquire(WAIT_S, TimeUnit.SECONDS) || !loader.apply(records, chunkPermits::release)) {
                fail(Errors.COORDINATOR_LOAD_IN_PROGRESS, "the partition's thread cannot keep up with the replay");
            }
        } catch (MalformedException | CorruptRecordException e) {
            fail(Errors.CORRUPT_MESSAGE, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(Errors.COORDINATOR_LOAD_IN_PROGRESS, "interrupted");
        }
        return !failed;
    }

    /** Passes on the records of a batch, except obsolete ones, and returns whether any uses an older layout. */
    static <R> boolean decode(RecordFormat<R> format, RecordBatch batch, Consumer<R> records) {
        if (batch.isControlBatch()) {
            return false; // It replaces a corrupt batch that an operator has given up.
        }
        boolean outdated = false;
        for (Record record : batch) {
            byte[] key = Utils.toArray(record.key());
            R read = format.read(key, record.hasValue() ? Utils.toArray(record.value()) : null);
            if (read != null) {
                records.accept(read);
            }
            outdated |= format.wasOutdated(key);
        }
        return outdated;
    }

    @Override
    public void end(long logStartOffset, long nextOffset) {
        if (checkpoint != null) {
            mismatch();
        } else if (!failed) {
            loader.end(logStartOffset, nextOffset, last, count, outdated);
        }
    }

    private void mismatch() {
        if (!failed) {
            failed = true;
            loader.checkpointMismatch();
        }
    }

    @Override
    public void failed(Errors error) {
        fail(error, "the log could not be read");
    }

    private void fail(Errors error, String reason) {
        if (!failed) {
            failed = true;
            loader.failed(error, reason);
        }
    }
}
