package io.braid.broker.node.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Modifies the files of a stopped node to simulate power cuts and failing disks. See docs/internals/on-disk-format.md.
 */
final class LogFilesOnDisk {
    private static final int PAGE = 4096;
    /** The file name of an active segment, which encodes the segment number as seconds since 1970. */
    private static final Pattern ACTIVE = Pattern.compile("19700101-(\\d{2})(\\d{2})(\\d{2})S\\.cq4");

    private LogFilesOnDisk() {}

    /** A file that is or was appended to, and the position up to which it is known to be fsynced. */
    private record Active(Path path, long forced) {}

    /**
     * Simulates a power cut. Each page written since the last fsync may be lost, and so may the marker of that fsync,
     * which is not itself fsynced.
     *
     * @return the bytes of fsynced entries in all shards
     */
    static long cutPower(Path data, Random random) throws IOException {
        long forced = 0;
        for (Path shard : shards(data)) {
            for (Active file : active(shard)) {
                forced += file.forced();
                tear(file, random);
            }
            if (random.nextInt(4) == 0) {
                Files.deleteIfExists(shard.resolve("forced"));
            }
        }
        return forced;
    }

    private static void tear(Active file, Random random) throws IOException {
        try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            long size = channel.size();
            double lost = random.nextDouble();
            for (long page = file.forced() / PAGE * PAGE; page < size; page += PAGE) {
                if (random.nextDouble() < lost) {
                    long from = Math.max(page, file.forced());
                    channel.write(ByteBuffer.allocate((int) (Math.min(page + PAGE, size) - from)), from);
                }
            }
            if (random.nextInt(4) == 0) {
                channel.truncate(file.forced() + random.nextLong(Math.max(1, size - file.forced())));
            }
        }
    }

    /**
     * Removes the most recently fsynced bytes from every shard's log, like a disk that ignores fsync or fails.
     *
     * @return the number of shards that lost data
     */
    static int loseFlushed(Path data, int bytes) throws IOException {
        int corrupt = 0;
        for (Path shard : shards(data)) {
            for (Active file : active(shard)) {
                long end = file.forced();
                if (end > 3L * bytes) {
                    try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE)) {
                        channel.write(ByteBuffer.allocate(bytes), end - bytes);
                    }
                    corrupt++;
                }
            }
        }
        return corrupt;
    }

    private static List<Path> shards(Path data) throws IOException {
        try (Stream<Path> all = Files.list(data.resolve("shards"))) {
            return all.sorted().toList();
        }
    }

    private static List<Active> active(Path shard) throws IOException {
        Path mark = shard.resolve("forced");
        long place =
                Files.exists(mark) ? ByteBuffer.wrap(Files.readAllBytes(mark)).getLong(0) : 0;
        try (Stream<Path> all = Files.walk(shard)) {
            return all.filter(path ->
                            ACTIVE.matcher(path.getFileName().toString()).matches())
                    .map(path -> new Active(path, forced(path, place)))
                    .toList();
        }
    }

    /**
     * Returns the fsynced bytes of a segment: all if it precedes the segment with the marker, and none if it follows
     * it.
     */
    private static long forced(Path path, long place) {
        Matcher name = ACTIVE.matcher(path.getFileName().toString());
        if (!name.matches()) {
            throw new IllegalArgumentException(path.toString());
        }
        int segment = (Integer.parseInt(name.group(1)) * 60 + Integer.parseInt(name.group(2))) * 60
                + Integer.parseInt(name.group(3));
        int marked = (int) (place >>> 32);
        try {
            return segment < marked ? Files.size(path) : segment > marked ? 0 : place & 0xffff_ffffL;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
