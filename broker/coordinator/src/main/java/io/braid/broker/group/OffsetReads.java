package io.braid.broker.group;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.group.page.GroupPartitionsPage.Committed;
import io.braid.broker.group.record.CommittedOffset;
import io.braid.broker.group.store.OffsetChanges;
import io.braid.broker.group.store.OverflowKey;
import io.braid.broker.group.store.OverflowValue;
import io.braid.image.TopicImage;
import io.braid.log.state.StateKey;
import io.braid.log.state.StateReader;
import io.braid.log.state.StateRuns;
import io.braid.log.state.StateValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads offsets as of one decision. A value on the heap is delivered immediately, and a value in a run is delivered
 * later, on another thread and in key order. Owned by the core's thread until {@link #detach}.
 */
public final class OffsetReads {
    /** A read of one or more values, from a key on. */
    private interface Read {
        long key();

        /** Returns the heap usage of the delivered values. */
        long deliver(StateReader reader, StateKey buffer) throws IOException;
    }

    private record Single(long key, Consumer<CommittedOffset> receiver) implements Read {
        @Override
        public long deliver(StateReader reader, StateKey buffer) throws IOException {
            CommittedOffset offset = OffsetChanges.decode(value(reader, key, buffer));
            receiver.accept(offset);
            return OffsetChanges.bytesOf(offset);
        }
    }

    /** Fills the {@code missing} elements of a result, counted from {@code first}. They share the page that starts at {@code key}. */
    private record OfPage(long key, Committed result, int first, BitSet missing) implements Read {
        @Override
        public long deliver(StateReader reader, StateKey buffer) throws IOException {
            for (int i = missing.nextSetBit(0); i >= 0; i = missing.nextSetBit(i + 1)) {
                int slot = OffsetPage.slotOf(result.partitions()[first + i]);
                result.offsets()[first + i] = OffsetChanges.decodeOffset(value(reader, key + slot, buffer));
            }
            return 0;
        }
    }

    /** A read of a partition that may have no offset. */
    private record OfOverflow(OverflowKey key, Uuid topicId, Consumer<CommittedOffset> receiver) {
        long deliver(byte[] value) {
            CommittedOffset offset = OverflowValue.offset(value, topicId);
            if (offset != null) {
                receiver.accept(offset);
            }
            return OffsetChanges.bytesOf(offset);
        }
    }

    /** A read whose keys are not known in advance. */
    @FunctionalInterface
    public interface Scan {
        /** Returns the heap usage of the result. */
        long run(StateReader reader) throws IOException;
    }

    private final OffsetStore store;
    private final List<Read> reads = new ArrayList<>();
    private final List<OfOverflow> overflowReads = new ArrayList<>();
    // Null if there is none.
    private Scan scan;

    public OffsetReads(OffsetStore store) {
        this.store = store;
    }

    /**
     * Delivers the offset of a partition, if it has one.
     *
     * @param topic null if the group has no offsets for the topic
     */
    void read(TopicOffsets topic, int partition, Consumer<CommittedOffset> receiver) {
        if (topic == null || !topic.has(partition)) {
            return;
        }
        if (topic instanceof StoredOffsets stored) {
            read(stored.key(partition), receiver);
        } else if (topic instanceof OverflowTopic overflow) {
            OfOverflow read = new OfOverflow(overflow.key(partition), topic.topicId(), receiver);
            byte[] unflushed = store.unflushed().latest(read.key());
            if (unflushed == null) {
                overflowReads.add(read);
            } else {
                read.deliver(unflushed);
            }
        } else {
            receiver.accept(((HeapOffsets) topic).get(partition));
        }
    }

    /** Delivers the value of an existing stored offset. */
    void read(long key, Consumer<CommittedOffset> receiver) {
        CommittedOffset unflushed = store.unflushed().latest(key);
        if (unflushed != null) {
            receiver.accept(unflushed);
        } else {
            reads.add(new Single(key, receiver));
        }
    }

    /**
     * Returns the offsets of the partitions from {@code from} to {@code end}, exclusive, without creating an object for each.
     * The result is complete once all values have been delivered.
     *
     * @param offsets null if the group has none for the topic
     */
    public Committed readRange(IndexedOffsets offsets, TopicImage topic, int from, int end) {
        if (offsets instanceof StoredOffsets stored && from < end) {
            return readPages(stored.pages(from, end), topic, from, end);
        }
        if (offsets instanceof HeapOffsets heap) {
            int[] partitions = Arrays.stream(heap.partitions())
                    .filter(partition -> partition >= from && partition < end)
                    .toArray();
            return new Committed(
                    topic,
                    partitions,
                    Arrays.stream(partitions)
                            .mapToLong(partition -> heap.get(partition).offset())
                            .toArray());
        }
        return new Committed(topic, new int[0], new long[0]);
    }

    private Committed readPages(Collection<OffsetPage> pages, TopicImage topic, int from, int end) {
        int count = pages.stream()
                .mapToInt(page -> page.present(from, end).cardinality())
                .sum();
        Committed result = new Committed(topic, new int[count], new long[count]);
        int index = 0;
        for (OffsetPage page : pages) {
            OfPage read = new OfPage(page.key(0), result, index, new BitSet());
            BitSet slots = page.present(from, end);
            for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1), index++) {
                result.partitions()[index] = page.partition(slot);
                CommittedOffset unflushed = store.unflushed().latest(page.key(slot));
                if (unflushed == null) {
                    read.missing().set(index - read.first());
                } else {
                    result.offsets()[index] = unflushed.offset();
                }
            }
            if (!read.missing().isEmpty()) {
                reads.add(read);
            }
        }
        return result;
    }

    /** Returns whether all values have been delivered without a read from disk. */
    public boolean isComplete() {
        return reads.isEmpty() && overflowReads.isEmpty() && scan == null;
    }

    /** Sets a scan to run after all other values have been delivered. */
    public void finishWith(Scan last) {
        scan = last;
    }

    /** Delivers the remaining values, and then runs {@code step} in this or a later decision. */
    public void load(DecisionContext context, Consumer<DecisionContext> step, Consumer<Errors> onFailure) {
        if (isComplete()) {
            step.accept(context);
            return;
        }
        Runnable task = detach();
        context.compute(Computation.reading(
                () -> {
                    task.run();
                    return GroupRequest.internal(step, onFailure);
                },
                onFailure));
    }

    /**
     * Returns a blocking task that delivers the remaining values. It must run exactly once, because it holds the runs
     * open.
     *
     * @param maxBytes the heap that the values may use; the task stops and returns false if they need more
     */
    BooleanSupplier detach(long maxBytes) {
        StateRuns runs = store.shareRuns();
        return () -> {
            try (StateReader reader = runs.reader()) {
                return deliver(reader, maxBytes);
            } catch (IOException e) {
                throw new UncheckedIOException("committed offsets could not be read from a run", e);
            } finally {
                runs.release();
            }
        };
    }

    /** Like {@link #detach(long)}, for a caller that has limited the number of values. */
    public Runnable detach() {
        BooleanSupplier task = detach(Long.MAX_VALUE);
        return () -> {
            var unused = task.getAsBoolean();
        };
    }

    private boolean deliver(StateReader reader, long maxBytes) throws IOException {
        StateKey key = new StateKey();
        long bytes = 0;
        reads.sort(Comparator.comparingLong(Read::key));
        for (int i = 0; i < reads.size() && bytes <= maxBytes; i++) {
            bytes += reads.get(i).deliver(reader, key);
        }
        overflowReads.sort(Comparator.comparing(OfOverflow::key));
        for (int i = 0; i < overflowReads.size() && bytes <= maxBytes; i++) {
            OfOverflow read = overflowReads.get(i);
            bytes += read.deliver(OverflowValue.of(reader.get(read.key().encode(key))));
        }
        if (scan != null && bytes <= maxBytes) {
            bytes += scan.run(reader);
        }
        return bytes <= maxBytes;
    }

    private static StateValue value(StateReader reader, long key, StateKey buffer) throws IOException {
        StateValue value = reader.get(OffsetChanges.encodeKey(key, buffer));
        if (value == null) {
            throw new IllegalStateException("no run holds the value of stored offset " + buffer);
        }
        return value;
    }
}
