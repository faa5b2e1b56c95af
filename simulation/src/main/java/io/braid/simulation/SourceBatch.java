package io.braid.simulation;

import io.braid.protocol.records.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A batch that the source of a mirror link has written, in every form that compaction gave it. Each batch names its
 * predecessor, so the batches of a partition form a tree that branches where the source truncated its log.
 */
final class SourceBatch {
    private final SourceLog log;
    private final SourceBatch previous;
    private final List<ByteBuffer> forms = new ArrayList<>();
    private boolean removed;

    /** @param previous null for the first batch of a log */
    SourceBatch(SourceLog log, SourceBatch previous, ByteBuffer bytes) {
        this.log = log;
        this.previous = previous;
        forms.add(bytes);
    }

    SourceLog log() {
        return log;
    }

    SourceBatch previous() {
        return previous;
    }

    /** Returns the latest form. Do not modify it. */
    ByteBuffer bytes() {
        return forms.get(forms.size() - 1);
    }

    long offset() {
        return BatchHeader.baseOffset(bytes(), 0);
    }

    long nextOffset() {
        return BatchHeader.lastOffset(bytes(), 0) + 1;
    }

    long producerId() {
        return BatchHeader.producerId(bytes(), 0);
    }

    int count() {
        return BatchHeader.count(bytes(), 0);
    }

    boolean isMarker() {
        return BatchHeader.isControl(bytes(), 0);
    }

    boolean isTransactional() {
        return BatchHeader.isTransactional(bytes(), 0);
    }

    /** Whether compaction has removed the entire batch. */
    boolean removed() {
        return removed;
    }

    void remove() {
        removed = true;
    }

    void compactTo(ByteBuffer form) {
        forms.add(form);
    }

    /** Whether a copy equals one of the forms in every byte but the leader epoch. */
    boolean hadForm(ByteBuffer copy) {
        ByteBuffer restored = SimBatches.copy(copy);
        BatchHeader.setLeaderEpoch(restored, 0, BatchHeader.leaderEpoch(bytes(), 0));
        return forms.contains(restored);
    }

    @Override
    public String toString() {
        return "the source's offsets " + offset() + "-" + (nextOffset() - 1) + " of epoch "
                + BatchHeader.leaderEpoch(bytes(), 0);
    }
}
