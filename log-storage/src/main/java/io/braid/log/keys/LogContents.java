package io.braid.log.keys;

import io.braid.log.entry.EntryRun;
import io.braid.log.read.PartitionView;
import io.braid.log.read.PartitionViews;
import io.braid.log.table.TableSnapshot;
import io.netty.buffer.PooledByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;

/** The partitions of a log after exactly the entries below an LSN. Immutable. */
public record LogContents(TableSnapshot tables, PartitionViews views, long endLsn) {
    /** Returns the batches from the one that contains an offset, or no bytes at the end of the partition. Blocks. */
    static ByteBuffer read(PartitionView view, long offset, int maxBytes) throws IOException {
        return EntryRun.takeBytes(view.read(offset, maxBytes, true, Long.MAX_VALUE, PooledByteBufAllocator.DEFAULT));
    }
}
