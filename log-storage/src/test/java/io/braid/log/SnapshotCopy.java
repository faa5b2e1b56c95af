package io.braid.log;

import io.braid.log.copy.LogSnapshot;
import io.braid.log.copy.SnapshotFile;
import io.braid.log.copy.SnapshotInstall;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Copies a snapshot in chunks, like a follower. */
final class SnapshotCopy {
    private static final int CHUNK = 150_000;

    private SnapshotCopy() {}

    /** Copies all missing files. */
    static void all(LogSnapshot snapshot, SnapshotInstall install) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(CHUNK);
        while (install.next().isPresent()) {
            SnapshotFile file = install.next().get();
            long position = 0;
            do {
                chunk.clear();
                snapshot.read(file.name(), position, chunk);
                int bytes = chunk.flip().remaining();
                install.write(position, chunk);
                position += bytes;
            } while (position < file.length());
        }
    }
}
