package io.braid.log.sorted;

import io.braid.log.files.LogFiles;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.index.SegmentIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Locates a sealed segment's index, which is a separate file or, for a sorted segment, embedded at the end. A sorted
 * segment gets a separate index file if its embedded index is corrupt, and that file takes precedence. Stateless;
 * blocks.
 */
public final class IndexFile {
    private IndexFile() {}

    /**
     * Opens the index of a segment.
     *
     * @param segment the segment file
     * @param onDamage runs on the reading thread whenever invalid contents are found
     * @throws NoSuchFileException if there is no index
     * @throws CorruptIndexException if the index must be rebuilt
     */
    public static SegmentIndex open(Path segment, Runnable onDamage) throws IOException {
        Path beside = LogFiles.index(segment);
        if (!LogFiles.isSorted(segment) || Files.exists(beside)) {
            return SegmentIndex.open(beside, onDamage);
        }
        FileChannel channel = FileChannel.open(segment, StandardOpenOption.READ);
        long[] index = null;
        try {
            index = find(channel);
        } finally {
            if (index == null) {
                channel.close();
            }
        }
        if (index == null) {
            onDamage.run();
            throw new CorruptIndexException(segment + " has no valid footer");
        }
        return SegmentIndex.open(segment, channel, index[0], index[1], onDamage);
    }

    /** Returns the position and length of the embedded index, or null if the footer is corrupt. */
    private static long[] find(FileChannel channel) throws IOException {
        long at = channel.size() - SortedFormat.FOOTER_BYTES;
        ByteBuffer footer = ByteBuffer.allocate(SortedFormat.FOOTER_BYTES);
        while (at >= 0 && footer.hasRemaining() && channel.read(footer, at + footer.position()) >= 0) {
            // Until it is full.
        }
        long[] index = footer.hasRemaining() ? null : SortedFormat.index(footer.flip());
        return index != null && index[0] >= 0 && index[1] >= 0 && index[0] + index[1] == at ? index : null;
    }

    /** Returns whether the segment has an index, valid or not. */
    public static boolean exists(Path segment) {
        return Files.exists(LogFiles.index(segment)) || (LogFiles.isSorted(segment) && Files.exists(segment));
    }
}
