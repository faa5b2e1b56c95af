package io.braid.chaos.fault;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Flips bits in the files of a data directory, and truncates them. The node may be running. Used by one thread. */
public record FileDamage(Path directory, Random random) {

    private static final int MAX_SCANNED_BYTES = 16 << 20;

    /** Corrupts one file, and describes the change. */
    public String strike() throws IOException {
        while (true) {
            try {
                Optional<String> change = corrupt(chooseFile());
                if (change.isPresent()) {
                    return change.get();
                }
            } catch (NoSuchFileException e) {
                // The node has deleted or renamed the file.
            } catch (UncheckedIOException e) {
                if (!(e.getCause() instanceof NoSuchFileException)) {
                    throw e.getCause();
                }
            }
        }
    }

    /** Half of the choices are segments. The others give every kind of file the same chance, however rare it is. */
    private Path chooseFile() throws IOException {
        Map<String, List<Path>> kinds;
        try (Stream<Path> all = Files.walk(directory)) {
            kinds = all.filter(Files::isRegularFile)
                    .sorted()
                    .collect(Collectors.groupingBy(FileDamage::kind, TreeMap::new, Collectors.toList()));
        }
        List<String> segments = kinds.keySet().stream()
                .filter(kind -> kind.endsWith(".log") || kind.endsWith(".cq4"))
                .toList();
        return pick(
                kinds.get(pick(random.nextBoolean() && !segments.isEmpty() ? segments : List.copyOf(kinds.keySet()))));
    }

    private static String kind(Path file) {
        return file.getFileName().toString().replaceAll("\\p{XDigit}{6,}", "");
    }

    /** Strikes at a nonzero byte, because most zeros are preallocated space. Returns empty if the file has none. */
    private Optional<String> corrupt(Path file) throws IOException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(MAX_SCANNED_BYTES);
        }
        int[] written =
                IntStream.range(0, bytes.length).filter(at -> bytes[at] != 0).toArray();
        if (written.length == 0) {
            return Optional.empty();
        }
        int position = written[random.nextInt(written.length)];
        boolean truncates = random.nextInt(3) == 0;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (truncates) {
                channel.truncate(position);
            } else {
                byte flipped = (byte) (bytes[position] ^ (1 << random.nextInt(Byte.SIZE)));
                channel.write(ByteBuffer.wrap(new byte[] {flipped}), position);
            }
            channel.force(true);
        }
        return Optional.of((truncates ? "truncated " : "flipped a bit of ") + file + " at byte " + position);
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
