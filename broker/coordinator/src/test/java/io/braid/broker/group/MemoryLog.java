package io.braid.broker.group;

import io.braid.broker.coordinator.CoordinatorLog;
import io.braid.broker.coordinator.ReplicaRecords;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/** An in-memory log that runs submitted tasks on demand. */
final class MemoryLog implements CoordinatorLog {
    record Stored(long baseOffset, ByteBuffer batch) {}

    final List<Stored> batches = new ArrayList<>();
    final ArrayDeque<LongConsumer> tasks = new ArrayDeque<>();
    final List<Runnable> held = new ArrayList<>();
    long nowMs = 1_000_000;
    long startOffset;
    long nextOffset;
    boolean holdsBack;
    boolean gone;
    int offeredInline;
    Errors failsWith = Errors.NONE;
    Runnable afterBatchRead = () -> {};

    /** Returns the keys of the retained records, in order. */
    List<byte[]> keys() {
        List<byte[]> keys = new ArrayList<>();
        for (Stored stored : batches) {
            for (Record record :
                    MemoryRecords.readableRecords(stored.batch().duplicate()).records()) {
                if (record.offset() >= startOffset) {
                    keys.add(Utils.toArray(record.key()));
                }
            }
        }
        return keys;
    }

    void turn() {
        LongConsumer task;
        while ((task = tasks.poll()) != null) {
            task.accept(nowMs);
        }
    }

    void release() {
        holdsBack = false;
        tasks.add(now -> held.forEach(Runnable::run));
        turn();
        held.clear();
    }

    @Override
    public boolean run(LongConsumer task) {
        return !gone && tasks.add(task);
    }

    @Override
    public boolean runAfterAppends(LongConsumer task) {
        return run(task);
    }

    @Override
    public boolean runHere(LongConsumer task) {
        offeredInline++;
        return false;
    }

    @Override
    public void runUnconditionally(LongConsumer task) {
        tasks.add(task);
    }

    @Override
    public void append(ByteBuffer batch, AppendCallback done) {
        if (gone) {
            done.done(Errors.NOT_LEADER_OR_FOLLOWER, -1, -1);
            return;
        }
        if (failsWith != Errors.NONE) {
            Errors error = failsWith;
            tasks.add(now -> done.done(error, -1, -1));
            return;
        }
        long base = nextOffset;
        BatchHeader.setBaseOffset(batch, 0, base);
        nextOffset += BatchHeader.count(batch, 0);
        long next = nextOffset;
        batches.add(new Stored(base, batch));
        Runnable commit = () -> done.done(Errors.NONE, base, next);
        if (holdsBack) {
            held.add(commit);
        } else {
            tasks.add(now -> commit.run());
        }
    }

    @Override
    public void read(long fromOffset, Sink sink) {
        for (Stored stored : List.copyOf(batches)) {
            if (stored.baseOffset() >= startOffset
                    && !sink.batches(stored.batch().duplicate())) {
                return;
            }
            turn();
            afterBatchRead.run();
        }
        sink.end(startOffset, nextOffset);
    }

    @Override
    public void deleteBefore(long offset) {
        startOffset = offset;
    }

    @Override
    public ReplicaRecords replica() {
        long committed = held.isEmpty()
                ? nextOffset
                : batches.get(batches.size() - held.size()).baseOffset();
        return new ReplicaRecords(startOffset, committed, nextOffset, new Replica(startOffset, List.copyOf(batches)));
    }

    /** Returns one batch per read. */
    private record Replica(long logStartOffset, List<Stored> batches) implements ReplicaRecords.Reader {
        @Override
        public ByteBuffer read(long offset, int maxBytes, long endOffset) throws IOException {
            if (offset < logStartOffset || offset >= endOffset) {
                throw new IOException("no batch at offset " + offset);
            }
            return batches.stream()
                    .filter(stored -> stored.baseOffset() <= offset)
                    .reduce((earlier, later) -> later)
                    .orElseThrow()
                    .batch()
                    .duplicate();
        }
    }
}
