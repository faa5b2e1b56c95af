package io.braid.log.merge;

import io.braid.log.retention.BatchSelector;
import java.io.IOException;

/**
 * Applies a selector to every input batch and writes the survivors. Each {@link #advance} reads a bounded number of bytes, so that the
 * caller can throttle the merge. Owned by one thread at a time; blocks.
 */
final class SegmentMerge implements MergeSlices.Merge {
    private final MergeInput input;
    private final BatchSelector rule;
    private final MergeOutput output;
    private boolean inPartition;

    SegmentMerge(MergeInput input, BatchSelector rule, MergeOutput output) {
        this.input = input;
        this.rule = rule;
        this.output = output;
    }

    @Override
    public long bytesRead() {
        return input.bytesRead();
    }

    @Override
    public boolean advance(long maxBytes) throws IOException {
        long limit = input.bytesRead() + maxBytes;
        boolean more = true;
        while (more && input.bytesRead() < limit) {
            more = step();
        }
        return !more;
    }

    /** Processes one batch or advances to the next partition. Returns false at the end. */
    private boolean step() throws IOException {
        if (!inPartition) {
            inPartition = input.nextPartition();
            if (inPartition) {
                output.begin(input.key(), input.previousSegment());
            }
            return inPartition;
        }
        if (!input.nextBatch()) {
            inPartition = false;
            return true;
        }
        SourceBatch batch = input.batch();
        if (rule.keeps(batch)) {
            output.add(batch);
        }
        return true;
    }
}
