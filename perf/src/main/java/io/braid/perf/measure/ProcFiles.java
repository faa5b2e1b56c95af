package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Parses the files in Linux's /proc. Stateless; blocks. */
public final class ProcFiles {
    static final double TICKS_PER_SECOND = 100;

    private static final Pattern COUNTER = Pattern.compile("(\\w+):?\\s+(\\d{1,18})( kB)?");

    /**
     * The contents of the stat file of a process or thread. CPU times are in seconds, with a resolution of 10 ms.
     *
     * @param name truncated to 15 characters
     */
    public record Stat(
            long id, String name, long parent, long minorFaults, long majorFaults, double user, double kernel) {
        /** Parses the line. The name may contain spaces and parentheses. */
        public static Stat parse(String line) {
            int open = line.indexOf('(');
            int close = line.lastIndexOf(')');
            String[] rest = line.substring(close + 2).split(" ", -1);
            return new Stat(
                    Long.parseLong(line.substring(0, open - 1)),
                    line.substring(open + 1, close),
                    Long.parseLong(rest[1]),
                    Long.parseLong(rest[7]),
                    Long.parseLong(rest[9]),
                    Long.parseLong(rest[11]) / TICKS_PER_SECOND,
                    Long.parseLong(rest[12]) / TICKS_PER_SECOND);
        }
    }

    private ProcFiles() {}

    public static Path of(long pid, String file) {
        return Path.of("/proc", Long.toString(pid), file);
    }

    /** Returns no lines for an unreadable file, such as that of an exited thread. */
    public static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Sums the lines of the form {@code name: number} by name, and converts kB to bytes. */
    public static Map<String, Long> counters(List<String> lines) {
        Map<String, Long> sums = new HashMap<>();
        lines.stream().map(COUNTER::matcher).filter(Matcher::matches).forEach(line -> {
            long unit = line.group(3) == null ? 1 : 1024;
            sums.merge(line.group(1), Long.parseLong(line.group(2)) * unit, Long::sum);
        });
        return sums;
    }

    /** Throws if the file of the process is unreadable, because zeros would look like a good result. */
    static Map<String, Long> counters(long pid, String file) throws IOException {
        return counters(Files.readAllLines(of(pid, file), StandardCharsets.ISO_8859_1));
    }

    public static Stat stat(long pid) throws IOException {
        return Stat.parse(Files.readString(of(pid, "stat"), StandardCharsets.ISO_8859_1));
    }

    /** Returns the stat of each thread in a task directory, or of each process in /proc. */
    public static List<Stat> stats(Path directory) throws IOException {
        return entries(directory).stream()
                .map(entry -> String.join(" ", lines(entry.resolve("stat"))))
                .filter(line -> !line.isEmpty())
                .map(Stat::parse)
                .toList();
    }

    /** Lists the numbered entries of a directory. */
    public static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(entry ->
                            Character.isDigit(entry.getFileName().toString().charAt(0)))
                    .toList();
        }
    }
}
