package io.braid.cli.produce;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Reads a dump file ahead of its load. A pipe is not read ahead, because it may never end. */
final class DumpScan {
    private DumpScan() {}

    /** Returns the highest partition above 0 of each target topic, and rewinds the input. Returns no topics unless the input is a file. */
    static Map<String, Integer> highestPartitions(InputStream in, LineFormat format, int maxLineBytes)
            throws IOException {
        if (!(in instanceof FileInputStream file)) {
            return Map.of();
        }
        OptionalLong start = position(file.getChannel());
        if (start.isEmpty()) {
            return Map.of();
        }
        Map<String, Integer> highest = new TreeMap<>();
        try {
            LineReader lines = new LineReader(MarkedText.of(file, maxLineBytes), maxLineBytes);
            for (Optional<byte[]> line = lines.next(); line.isPresent(); line = lines.next()) {
                format.parse(line.get())
                        .filter(record -> record.partition().orElse(0) > 0)
                        .ifPresent(record ->
                                highest.merge(record.topic(), record.partition().getAsInt(), Math::max));
            }
        } catch (IllegalArgumentException | IOException e) {
            // The load stops at the same line and reports it, so a truncated dump still loads up to there.
        }
        file.getChannel().position(start.getAsLong());
        return highest;
    }

    /** Returns empty for a pipe or a terminal. */
    private static OptionalLong position(FileChannel channel) {
        try {
            return channel.size() > 0 ? OptionalLong.of(channel.position()) : OptionalLong.empty();
        } catch (IOException e) {
            return OptionalLong.empty();
        }
    }
}
