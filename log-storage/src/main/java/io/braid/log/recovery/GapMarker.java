package io.braid.log.recovery;

import io.braid.log.disk.DurableFiles;
import io.braid.log.entry.LostEntries;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Remembers a gap in the middle of a log, which a checkpoint would hide from the next recovery. The replica could then rejoin the
 * ISR without committed entries. The marker is an empty file whose name holds the LSNs. Stateless; blocks.
 */
public final class GapMarker {
    private static final Pattern NAME = Pattern.compile("gap-(\\d{1,18})-(\\d{1,18})-(\\d{1,18})");

    private static final long UNKNOWN_END = 999_999_999_999_999_999L;

    private GapMarker() {}

    /** Marks a gap before recovery removes the evidence of it, and before the log's end is known. */
    static void mark(Path directory, LostEntries gap) throws IOException {
        Path file = file(directory, gap, UNKNOWN_END);
        if (!Files.exists(file)) {
            Files.createFile(file);
        }
        DurableFiles.force(directory);
    }

    /** Durably removes the markers. No checkpoint may hide the gap from the next recovery. */
    public static void remove(Path directory) throws IOException {
        for (Path file : DurableFiles.list(directory)) {
            if (NAME.matcher(file.getFileName().toString()).matches()) {
                Files.delete(file);
            }
        }
        DurableFiles.force(directory);
    }

    private static Path file(Path directory, LostEntries gap, long endLsn) {
        return directory.resolve("gap-" + gap.fromLsn() + "-" + gap.toLsn() + "-" + endLsn);
    }

    /** Reports an earlier gap, unless the log has continued, was truncated below it or reads it from the archive, and marks the gap that the report now has. */
    static void reconcile(Path directory, long frontierLsn, long nextLsn, LossReport report) throws IOException {
        List<Path> outdated = new ArrayList<>();
        for (Path file : DurableFiles.list(directory)) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (name.matches()) {
                outdated.add(file);
                long fromLsn = Long.parseLong(name.group(1));
                boolean reported =
                        report.lost().filter(lost -> lost.fromLsn() <= fromLsn).isPresent();
                boolean archived = fromLsn < frontierLsn && Long.parseLong(name.group(2)) <= frontierLsn;
                if (!reported && !archived && fromLsn < nextLsn && nextLsn <= Long.parseLong(name.group(3))) {
                    report.lost(
                            fromLsn,
                            Long.parseLong(name.group(2)),
                            file,
                            0,
                            "an earlier recovery found these entries missing");
                }
            }
        }
        Optional<Path> current = report.lost()
                .filter(lost -> lost.toLsn() > lost.fromLsn() && lost.fromLsn() < nextLsn)
                .map(gap -> file(directory, gap, nextLsn));
        if (current.isPresent()) {
            if (!outdated.remove(current.get())) {
                Files.createFile(current.get());
            }
            DurableFiles.force(directory);
        }
        for (Path file : outdated) {
            Files.delete(file);
            DurableFiles.force(directory);
        }
    }
}
