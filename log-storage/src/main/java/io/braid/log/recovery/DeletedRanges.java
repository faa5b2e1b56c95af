package io.braid.log.recovery;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.disk.DurableFiles;
import io.braid.log.files.ExpectedFiles;
import io.braid.log.files.LogContext;
import io.braid.log.files.Preallocation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The LSN ranges whose segments a log has deleted, which let recovery distinguish a lost segment from a deleted one. A range is
 * saved before its segment is deleted. A log that never had the file, such as a new copy, trusts the segments that
 * it has. If the file is lost, every missing segment counts as lost.
 * Used by one thread at a time; blocks.
 */
public final class DeletedRanges {
    private static final String VERSION = "1";
    private static final Pattern RANGE = Pattern.compile("(\\d{1,18})-(\\d{1,18})");

    private final LogContext context;
    private final Path file;
    /** Exclusive ends by first LSN. Ranges neither overlap nor touch. */
    private final TreeMap<Long, Long> ranges = new TreeMap<>();

    private boolean stored;
    private boolean changed;

    DeletedRanges(LogContext context) throws IOException {
        this.context = context;
        this.file = context.files().directory().resolve("deleted");
        Map<String, String> read = CheckedProperties.readOrEmpty(file);
        Optional<String> lsns = Optional.ofNullable(VERSION.equals(read.get("version")) ? read.get("lsns") : null);
        for (Matcher range = RANGE.matcher(lsns.orElse("")); range.find(); ) {
            ranges.put(Long.valueOf(range.group(1)), Long.valueOf(range.group(2)));
        }
        boolean expected = context.expected().has(ExpectedFiles.Kind.DELETED_RANGES);
        stored = lsns.isPresent() || expected;
        changed = lsns.isEmpty() || !expected;
    }

    /** Returns whether the log records its deletions, so that any other missing segment counts as lost. */
    boolean isStored() {
        return stored;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    boolean contains(long fromLsn, long toLsn) {
        Map.Entry<Long, Long> before = ranges.floorEntry(fromLsn);
        return fromLsn >= toLsn || (before != null && before.getValue() >= toLsn);
    }

    /** Adds a range, and returns whether a part of it is new. */
    public boolean add(long fromLsn, long toLsn) {
        if (contains(fromLsn, toLsn)) {
            return false;
        }
        Map.Entry<Long, Long> before = ranges.floorEntry(fromLsn);
        long first = before != null && before.getValue() >= fromLsn ? before.getKey() : fromLsn;
        Map<Long, Long> joined = ranges.subMap(first, true, toLsn, true);
        long end = joined.values().stream().reduce(toLsn, Math::max);
        joined.clear();
        ranges.put(first, end);
        changed = true;
        return true;
    }

    /** Removes the range of a segment that has returned. */
    public void remove(long fromLsn, long toLsn) {
        for (Map.Entry<Long, Long> range : Map.copyOf(ranges.headMap(toLsn)).entrySet()) {
            if (range.getValue() > fromLsn) {
                ranges.remove(range.getKey());
                add(range.getKey(), fromLsn);
                add(toLsn, range.getValue());
                changed = true;
            }
        }
    }

    /** Makes the ranges durable. A full disk removes the file until the next call, because deletions must continue. */
    public void save() throws IOException {
        if (!changed) {
            return;
        }
        String lsns = ranges.entrySet().stream()
                .map(range -> range.getKey() + "-" + range.getValue())
                .collect(Collectors.joining(","));
        try {
            CheckedProperties.write(file, Map.of("version", VERSION, "lsns", lsns));
            context.expected().add(ExpectedFiles.Kind.DELETED_RANGES);
            stored = true;
            changed = false;
        } catch (IOException e) {
            if (!Preallocation.isNoSpace(e)) {
                throw e;
            }
            context.expected().remove(ExpectedFiles.Kind.DELETED_RANGES);
            Files.deleteIfExists(file);
            DurableFiles.force(file.getParent());
        }
    }
}
