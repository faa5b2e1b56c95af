package io.braid.simulation.run;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Keeps each simulation JVM on one core. Only one of its threads runs at a time, and a wakeup on another core is slow. */
final class Pinning {
    private static final Path TASKSET = Path.of("/usr/bin/taskset");
    private static final String ALLOWED = "Cpus_allowed_list:";
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) ProcessHandle.current().pid());

    private Pinning() {}

    /** Returns the command prefix that selects the next core in turn. It is empty on systems without taskset. */
    static List<String> nextCore() {
        List<Integer> cores = Files.isExecutable(TASKSET) ? allowedCores() : List.of();
        // With a CPU quota instead of a CPU set, other containers may keep any one core busy.
        if (cores.size() != Runtime.getRuntime().availableProcessors()) {
            return List.of();
        }
        int core = cores.get(Math.floorMod(NEXT.getAndIncrement(), cores.size()));
        return List.of(TASKSET.toString(), "-c", Integer.toString(core));
    }

    private static List<Integer> allowedCores() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith(ALLOWED))
                    .flatMap(line ->
                            Stream.of(line.substring(ALLOWED.length()).strip().split(",")))
                    .map(range -> range.split("-", 2))
                    .flatMap(ends -> IntStream.rangeClosed(
                                    Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]))
                            .boxed())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }
}
