package io.braid.simulation.log;

import io.braid.log.files.LogFiles;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Injects the faults of a run. Each run enables only some kinds, so that one kind does not mask the others. */
final class DiskFaults {
    private final LogRun run;
    private final SeededRandom chance;
    private final List<SimDisk.Fault> kinds = new ArrayList<>();
    private final boolean corrupts;

    DiskFaults(LogRun run) {
        this.run = run;
        this.chance = run.chance().split();
        this.corrupts = chance.oneIn(3);
        for (SimDisk.Fault kind : SimDisk.Fault.values()) {
            if (kind == SimDisk.Fault.KILL || chance.oneIn(3)) {
                kinds.add(kind);
            }
        }
    }

    void inject(LogProcess process) {
        switch (chance.below(7)) {
            case 0 -> process.stop();
            case 1 -> process.attempt("kill", process.disk::kill);
            case 2 -> {
                if (kinds.contains(SimDisk.Fault.FILL)) {
                    process.disk.fill(chance.below(600_000));
                }
            }
            case 3 -> corruptSealed(process);
            default -> process.disk.strikeAfter(chance.below(120), chance.pick(kinds));
        }
    }

    /** Restarts a process, sometimes with a corrupt file or with a fault during recovery. */
    void restart(LogProcess process) {
        process.start(directory -> {
            corrupt(process, directory, file -> true);
            if (chance.oneIn(3)) {
                process.disk.strikeAfter(chance.below(25), chance.pick(kinds));
            }
        });
    }

    /** Corrupts a running log. Its newest data is assumed to be cached, and JVM-wide caches may hold its indexes. A mapped file is always resident, so changing it would corrupt memory instead of the disk. */
    private void corruptSealed(LogProcess process) {
        if (!process.disk.isMappable() && process.attempt("poll", process::poll)) {
            corrupt(
                    process,
                    process.directory().path(),
                    file -> file.getFileName().toString().matches("[0-9-]+\\.log")
                            && Files.exists(LogFiles.index(file)));
        }
    }

    private void corrupt(LogProcess process, Path directory, Predicate<Path> eligible) {
        Path log = directory.resolve("shards/" + LogProcess.SHARD);
        if (!corrupts || !Files.exists(log)) {
            return;
        }
        try (Stream<Path> all = Files.walk(log)) {
            if (process.promises.damageOf(log) != Promises.Damage.NONE || chance.oneIn(2)) {
                return;
            }
            List<Path> files = all.filter(Files::isRegularFile).filter(eligible).toList();
            if (!files.isEmpty()) {
                Path file = chance.pick(files);
                boolean redundant =
                        file.getFileName().toString().matches(".*\\.(idx|tmp|precreated)|forced|log.properties");
                process.promises.onCorrupted(log, redundant ? Promises.Damage.REDUNDANT : Promises.Damage.ESSENTIAL);
                process.disk.corrupt(file);
                run.tally().count("files corrupted");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
