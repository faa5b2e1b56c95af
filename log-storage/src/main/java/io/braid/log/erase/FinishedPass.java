package io.braid.log.erase;

import io.braid.log.disk.CheckedProperties;
import io.braid.log.remote.ObjectName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A pass whose erased data has left the replica and the archive's catalog. It is stored, because a repeated pass would also
 * wait for all objects that have been replaced since, and frequent restarts would then prevent its completion.
 *
 * @param replaced the stored objects that the catalog did not name at that time, and that may still exist
 * @param sweptMs the time at which none of these objects was left, or else {@link #UNSWEPT} or {@link #UNLISTED}
 */
record FinishedPass(long afterId, long throughId, long completedMs, Set<ObjectName> replaced, long sweptMs) {
    static final long UNSWEPT = -1;

    /** Marks a follower's pass, which proves nothing about the store: its leader may have been uploading erased data. */
    static final long UNLISTED = -2;

    private static final String FILE = "erased";
    private static final int NUMBERS = 3;

    /** Returns the pass after a listing has found these objects outside the catalog. */
    FinishedPass retaining(Set<ObjectName> stored, long nowMs) {
        Set<ObjectName> left = replaced.stream().filter(stored::contains).collect(Collectors.toSet());
        return new FinishedPass(
                afterId, throughId, completedMs, left, sweptMs == UNSWEPT && left.isEmpty() ? nowMs : sweptMs);
    }

    /** Returns the passes of a log. A corrupt file only causes another search. Blocks. */
    static List<FinishedPass> read(Path directory) throws IOException {
        Map<String, String> stored = CheckedProperties.readOrEmpty(directory.resolve(FILE));
        List<FinishedPass> passes = new ArrayList<>();
        for (String key : stored.keySet()) {
            String line = stored.get(key);
            if (key.matches("\\d{1,18}") && line.matches("\\d{1,18} \\d{1,18} -?\\d{1,18} (.* )?end")) {
                String[] fields = line.split(" ", -1);
                Set<ObjectName> replaced = Arrays.stream(fields, NUMBERS, fields.length - 1)
                        .flatMap(name -> ObjectName.parse(name).stream())
                        .collect(Collectors.toSet());
                passes.add(new FinishedPass(
                        Long.parseLong(fields[0]),
                        Long.parseLong(key),
                        Long.parseLong(fields[1]),
                        replaced,
                        Long.parseLong(fields[2])));
            }
        }
        return passes;
    }

    /** Replaces the passes of a log. An empty log has no directory, and needs no file. Blocks. */
    static void write(Path directory, List<FinishedPass> passes) throws IOException {
        if (passes.isEmpty()) {
            Files.deleteIfExists(directory.resolve(FILE));
        } else if (Files.exists(directory)) {
            CheckedProperties.write(
                    directory.resolve(FILE),
                    passes.stream()
                            .collect(Collectors.toMap(pass -> Long.toString(pass.throughId), FinishedPass::line)));
        }
    }

    private String line() {
        return afterId + " " + completedMs + " " + sweptMs + " "
                + replaced.stream().map(name -> name + " ").sorted().collect(Collectors.joining()) + "end";
    }
}
