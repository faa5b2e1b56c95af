package io.braid.log.index;

import io.braid.log.rows.RowCursor;
import io.braid.log.table.PartitionKey;
import java.io.IOException;
import java.util.Optional;

/** Looks up ascending keys in one directory, reading each page about once. Owned by one thread; blocks. */
public final class DirectorySearch {
    private final Directory directory;
    private final RowCursor entries = new RowCursor();

    DirectorySearch(Directory directory) {
        this.directory = directory;
    }

    public static DirectorySearch of(SegmentIndex index) {
        return new DirectorySearch(index.directory());
    }

    public Optional<DirectoryEntry> find(PartitionKey key) throws IOException {
        return directory.find(entries, key);
    }
}
