package io.braid.client.consumer;

import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.scan.ScannedBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;

/**
 * Creates and removes the rows of scanned partitions, and passes them the batches of their scans; see
 * {@link ScannedTopic}. Guarded by the {@link Fetcher}'s lock.
 *
 * @param router sets the leader of a new row, given the current time
 */
record ScanRows(
        Positions positions,
        ReceivedChunks received,
        FetchSessions sessions,
        ObjLongConsumer<AssignedPartition> router) {

    /** Takes a partition out of its scan, so that it is fetched by offset, and returns its row. */
    AssignedPartition detach(Scan scan, int partition, long nowNs) {
        AssignedPartition row = scan.topic.assigned.partitions.get(partition);
        if (row != null) {
            positions.detach(row);
        } else {
            row = create(scan, partition);
            scan.topic.onDetached(row);
            router.accept(row, nowNs);
            ProgressTable progress = scan.topic.progress;
            if (progress.position(partition) >= 0) {
                positions.set(row, progress.position(partition), progress.epoch(partition));
            } else {
                positions.begin(row, nowNs);
            }
        }
        sessions.place(row, nowNs);
        return row;
    }

    void detach(Scan scan, IntStream partitions, long nowNs) {
        partitions.forEach(partition -> detach(scan, partition, nowNs));
    }

    private static AssignedPartition create(Scan scan, int partition) {
        AssignedPartition row = scan.topic.newRow(partition);
        row.key = partition;
        row.scanned = scan.topic;
        row.holds = scan.holds;
        scan.topic.assigned.partitions.put(partition, row);
        return row;
    }

    /** Returns whether a detached row could receive batches from its scan, once both have reached the same offset. */
    boolean mayAttach(AssignedPartition row) {
        return row.stage == AssignedPartition.Stage.READY
                && !row.paused
                && row.holds == 0
                && received.hasRoom(row)
                && !row.scanned.moved.contains(row.key);
    }

    /** Returns a detached row to its scan. */
    void attach(AssignedPartition row) {
        FetchSessions.leave(row);
        row.delayed = false;
        row.attached = true;
        row.scanned.attachedRows++;
        row.scanned.progress.update(row.key, row.position, row.positionEpoch);
        row.scanned.progress.uncommit(row.key);
    }

    /** Removes an attached row that has nothing left to read. */
    static void retire(AssignedPartition row) {
        if (row.attached && row.taken == null && row.chunks.isEmpty()) {
            row.attached = false;
            row.scanned.attachedRows--;
            row.stage = AssignedPartition.Stage.FAILED; // for any thread that still references it
            row.scanned.removeRow(row);
        }
    }

    /** Discards the attached rows of a topic, except those that are being read. */
    void discardAttached(ScannedTopic topic) {
        for (AssignedPartition row : List.copyOf(topic.assigned.partitions.values())) {
            if (row.attached) {
                received.drop(row);
                retire(row);
            }
        }
    }

    /** Buffers the batches that follow a cursor. The committed offsets that they need must have been remembered. */
    void receive(Scan scan, ScanCursor cursor, ScannedBatches batches, long nowNs) {
        Frame frame = new Frame(batches.sizeInBytes(), () -> {});
        received.receive(frame);
        scan.topic.progress.prefetch(batches);
        try {
            batches.forEach((number, kind, firstOffset, batch) -> {
                int partition = scan.topic.keyOf(batches, number);
                if (partition < 0) {
                    return;
                }
                AssignedPartition row = scan.topic.assigned.partitions.get(partition);
                row = row != null ? row : createAttached(scan, cursor, partition, firstOffset);
                if (accepts(row, kind, batch, nowNs)) {
                    row.fetchOffset = Math.max(row.fetchOffset, firstOffset);
                    received.add(row, batch, aborted(kind, batch), frame);
                    row.chunks.getLast().scannedFrom = cursor.position;
                    row.highWatermark = Math.max(row.highWatermark, row.fetchOffset);
                    row.lastStableOffset = Math.max(row.lastStableOffset, row.fetchOffset);
                }
                retire(row);
            });
        } finally {
            received.release(frame);
        }
    }

    private static AssignedPartition createAttached(Scan scan, ScanCursor cursor, int partition, long firstOffset) {
        AssignedPartition row = create(scan, partition);
        long known = scan.topic.progress.position(partition);
        if (known >= firstOffset) {
            row.positionEpoch = scan.topic.progress.epoch(partition);
        } else if (known < 0 && scan.starts != null && cursor.isBeforeFence()) {
            known = scan.starts.get(partition);
        }
        row.position = Math.max(known, firstOffset);
        row.fetchOffset = row.position;
        row.fetchEpoch = row.positionEpoch;
        row.leader = cursor.leader;
        row.leaderEpoch = cursor.leaderEpoch;
        row.stage = AssignedPartition.Stage.READY;
        row.attached = true;
        scan.topic.attachedRows++;
        return row;
    }

    /** Returns whether a row buffers a batch, after attaching or detaching the row as the batch requires. */
    private boolean accepts(AssignedPartition row, ScannedBatches.Kind kind, ByteBuffer batch, long nowNs) {
        long baseOffset = BatchHeader.baseOffset(batch, 0);
        row.scannedTo = BatchHeader.lastOffset(batch, 0) + 1;
        // A record of a later epoch can precede the position only after an unclean election.
        boolean diverged = baseOffset < row.fetchOffset
                && row.fetchEpoch != AssignedPartition.NO_EPOCH
                && BatchHeader.leaderEpoch(batch, 0) > row.fetchEpoch;
        if (diverged || kind == ScannedBatches.Kind.UNSTABLE || !received.hasRoom(row)) {
            positions.detach(row);
            if (diverged && row.stage == AssignedPartition.Stage.READY) {
                positions.validate(row);
            }
            sessions.place(row, nowNs);
            return false;
        }
        if (!row.attached && baseOffset <= row.fetchOffset && row.fetchOffset <= row.scannedTo && mayAttach(row)) {
            attach(row);
        }
        return row.attached && row.fetchOffset < row.scannedTo;
    }

    private static List<AbortedTransaction> aborted(ScannedBatches.Kind kind, ByteBuffer batch) {
        return kind == ScannedBatches.Kind.ABORTED
                ? List.of(new AbortedTransaction()
                        .setProducerId(BatchHeader.producerId(batch, 0))
                        .setFirstOffset(BatchHeader.baseOffset(batch, 0)))
                : List.of();
    }
}
