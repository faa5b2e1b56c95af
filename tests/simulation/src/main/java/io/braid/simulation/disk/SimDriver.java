package io.braid.simulation.disk;

import io.braid.log.disk.CachedPages;
import io.braid.log.disk.DiskDriver;
import io.braid.log.disk.DocumentQueue;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/** The driver for the paths of any {@link SimDisk}. Stateless. */
public final class SimDriver implements DiskDriver {
    @Override
    public long usableSpace(Path file) throws IOException {
        return Files.exists(file) ? Files.getFileStore(file).getUsableSpace() : 0;
    }

    @Override
    public boolean allocate(Path path, long from, long bytes) throws IOException {
        SimFileSystem files = ((SimPath) path).files();
        SimFile file = files.provider().file(path);
        try {
            files.disk.admit("allocate " + path + " at " + from + " bytes " + bytes, file.missingBytes(from, bytes));
        } catch (IOException e) {
            return false;
        }
        file.allocate(from, bytes);
        return true;
    }

    @Override
    public DocumentQueue openQueue(Path directory, int firstSegment) {
        return new SimDocuments(directory);
    }

    /** Treats half of all ranges as cached. */
    @Override
    public CachedPages openCached(Path path) throws IOException {
        SimFile file = ((SimPath) path).files().provider().file(path);
        int salt = path.getFileName().toString().hashCode();
        return (into, length, position) ->
                (salt + position) % 2 == 0 && file.read(ByteBuffer.wrap(into, 0, length), position) == length;
    }
}
