package io.braid.broker.group.decision;

import io.braid.broker.coordinator.Computation;
import io.braid.broker.coordinator.CoordinatorPosition;
import io.braid.broker.coordinator.RecordLayout;
import io.braid.broker.group.GroupRequest;
import io.braid.broker.group.GroupState;
import io.braid.broker.group.OffsetCheckpoint;
import io.braid.broker.group.OffsetPage;
import io.braid.broker.group.OffsetStore;
import io.braid.broker.group.OverflowOffsets;
import io.braid.broker.group.record.GroupRecord;
import io.braid.broker.group.store.OffsetFiles;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.log.state.StateRuns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Decides when a core with many stored offsets writes an {@link OffsetCheckpoint}, and restores the core from it. Owned
 * by the core's thread.
 */
final class GroupCheckpoints {
    /** Copying more records than this would stall the core's thread, so such a partition is always replayed. */
    private static final int MAX_HEAP_RECORDS = 200_000;

    /** A checkpoint needs this many new records in the log for each record or page that it copies. */
    private static final int NEW_RECORDS_PER_ENTRY = 4;

    private final GroupState state;
    private final OffsetStore store;
    private final RecordLayout<GroupRecord> layout;
    private CoordinatorPosition restored;

    GroupCheckpoints(GroupState state, RecordLayout<GroupRecord> layout) {
        this.state = state;
        this.store = state.store();
        this.layout = layout;
    }

    /** Returns the number of new records after which a checkpoint is due. */
    long interval() {
        return Math.max(
                store.storage().limits().checkpointRecords(),
                NEW_RECORDS_PER_ENTRY * (heapRecords() + store.pageCount()));
    }

    private long heapRecords() {
        return state.size() - store.offsets();
    }

    /** Captures the state if a checkpoint is due. The result creates the computation that writes it. */
    Optional<Function<CoordinatorPosition, Computation<GroupRequest>>> capture(long newRecords) {
        long minRecords = store.storage().limits().checkpointRecords();
        boolean worthwhile = store.offsets() >= minRecords || store.hasCheckpoint();
        boolean due = store.isCheckpointWasteful() || newRecords >= interval();
        if (!worthwhile || !due || store.isFlushing() || heapRecords() > MAX_HEAP_RECORDS) {
            return Optional.empty();
        }

        List<GroupRecord> records = new ArrayList<>();
        state.snapshot(records::add);
        List<OffsetCheckpoint.Topic> topics = new ArrayList<>();
        state.offsetsByGroup()
                .forEach((groupId, offsets) -> offsets.stored()
                        .forEach(topic -> topics.add(new OffsetCheckpoint.Topic(
                                groupId,
                                topic.name(),
                                topic.topicId(),
                                topic.pages().stream().map(OffsetPage::copy).toList()))));
        OffsetCheckpoint.Heap heap = new OffsetCheckpoint.Heap(records, topics, store.nextPageId(), store.removed());

        List<OffsetCheckpoint.Overflow> overflows =
                store.overflows().stream().map(OverflowOffsets::capture).toList();
        store.freeze();
        return Optional.of(position -> store.checkpoint((runs, growth) -> {
            List<OffsetCheckpoint.Overflow> remaining = overflows.stream()
                    .map(overflow -> overflow.grownBy(growth))
                    .filter(overflow -> overflow.size() > 0)
                    .toList();
            return new OffsetCheckpoint(position, runs, heap, remaining).encode(layout);
        }));
    }

    /** Returns the computation that opens the checkpoint, if there is a usable one, and deletes all other runs. */
    Computation<GroupRequest> restore(boolean discard) {
        OffsetFiles files = store.files();
        OffsetStorage storage = store.storage();
        return Computation.reading(
                () -> {
                    try {
                        Optional<GroupRequest> opened = discard ? Optional.empty() : open(files, storage);
                        if (opened.isEmpty()) {
                            files.deleteCheckpoint();
                            files.deleteRunsExcept(Set.of());
                        }
                        return opened.orElse(GroupRequest.NOTHING);
                    } catch (IOException e) {
                        throw new UncheckedIOException("the old files of committed offsets could not be deleted", e);
                    }
                },
                error -> {});
    }

    /** Runs on any thread, and returns the request that restores the state. */
    private Optional<GroupRequest> open(OffsetFiles files, OffsetStorage storage) {
        try {
            Optional<byte[]> bytes = files.readCheckpoint();
            if (bytes.isEmpty()) {
                return Optional.empty();
            }
            OffsetCheckpoint checkpoint = OffsetCheckpoint.decode(bytes.get(), layout);
            files.deleteRunsExcept(Set.copyOf(checkpoint.runs()));
            StateRuns runs = StateRuns.open(files, checkpoint.runs(), storage.budget());
            return Optional.of(GroupRequest.internal(context -> adopt(checkpoint, runs), error -> runs.release()));
        } catch (IOException | RuntimeException e) {
            storage.onCheckpointUnusable(e);
            return Optional.empty();
        }
    }

    private void adopt(OffsetCheckpoint checkpoint, StateRuns runs) {

        store.restore(runs, checkpoint.heap().nextPageId(), checkpoint.heap().removed());
        checkpoint.heap().records().forEach(state::restore);
        checkpoint.heap().topics().forEach(state::restore);
        checkpoint.overflows().forEach(state::restore);
        restored = checkpoint.position();
    }

    Optional<CoordinatorPosition> restoredPosition() {
        return Optional.ofNullable(restored);
    }
}
