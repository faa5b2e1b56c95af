package io.braid.simulation.log;

import io.braid.log.LogDirectory;
import io.braid.log.LogDirectoryException;
import io.braid.log.SharedLog;
import io.braid.log.disk.LogFullException;
import io.braid.log.disk.SegmentDeletedException;
import io.braid.log.disk.SegmentStore;
import io.braid.log.index.CorruptIndexException;
import io.braid.log.inspect.LogInspection;
import io.braid.log.inspect.LogProblem;
import io.braid.log.inspect.LogVisitor;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.simulation.SimClock;
import io.braid.simulation.Violation;
import io.braid.simulation.disk.SimDisk;
import io.braid.simulation.disk.SimDriver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A machine that runs one production log. It restarts the log after faults, and decides which failures the injected
 * faults justify.
 */
final class LogProcess {
    static final int SHARD = 0;

    /** An operation on the log. */
    interface Step {
        void run() throws IOException, LogDirectoryException;
    }

    final SimDisk disk;
    final SimClock clock;
    final Promises promises = new Promises();
    private final LogRun run;
    private final String name;
    private final NodeRuntime runtime;
    private final LogEvents events;
    private LogDirectory directory;
    private SharedLog log;
    private int incarnation;

    LogProcess(LogRun run, String name) {
        this.run = run;
        this.name = name;
        this.disk = new SimDisk(run.chance().split(), change -> run.log(name + ":   " + change));
        this.clock = new SimClock(run.timeline(), run.chance().below(1_000_000), 1);
        this.runtime =
                NodeRuntime.SYSTEM.withClock(clock).withRandom(run.chance().split());
        this.events = new LogEvents(run);
    }

    boolean isUp() {
        return log != null;
    }

    SharedLog log() {
        return log;
    }

    LogDirectory directory() {
        return directory;
    }

    /**
     * Starts the process and recovers the log.
     *
     * @param faults receives the log directory before the process uses it
     */
    void start(Consumer<Path> faults) {
        Path path = disk.mount().resolve("data");
        disk.useMappings(incarnation % 2 == 0);
        events.failure = null;
        faults.accept(path);
        attempt("start", () -> {
            directory = LogDirectory.open(path, run.config(), events, SegmentStore.LOCAL, runtime, new SimDriver());
            if (promises.abandoned) {
                directory.drop(SHARD);
                promises.reset();
                events.forgetReports();
            }
            openLog();
        });
    }

    void openLog() throws IOException {
        if (promises.resolveInstall(directory.path().resolve("shards/" + SHARD))) {
            events.forgetReports();
        }
        log = directory.open(SHARD);
        log.countRecords();
        log.onCommitted(0);
        promises.onRecovered(log.nextLsn());
        if (log.lostEntries().isPresent()) {
            throw new Violation(Promises.DURABLE, log.lostEntries().get().toString());
        }
        check();
    }

    void check() throws IOException {
        LogOracle oracle = new LogOracle(log, promises.history);
        try {
            oracle.check();
        } catch (SegmentDeletedException e) {
            poll(); // Readers retry until the shard thread has learned of a deletion.
            oracle.check();
        }
    }

    /** Collects the results of maintenance, and schedules its due tasks. */
    void poll() {
        directory.pollSpace();
        long nowMs = clock.wallMs();
        for (Optional<Runnable> task = log.pollMaintenance(nowMs);
                task.isPresent();
                task = log.pollMaintenance(nowMs)) {
            later("maintenance", task.get()::run);
        }
    }

    void closeLog() throws IOException {
        SharedLog closing = log;
        log = null;
        closing.close();
        promises.durableLsn = Math.max(promises.durableLsn, closing.flushedLsn());
    }

    /** Shuts down cleanly, and verifies the files as {@code braid log verify} does. */
    void stop() {
        attempt("stop", () -> {
            closeLog();
            directory.close();
            LogInspection.inspect(directory.path().resolve("shards/" + SHARD), new LogVisitor() {
                @Override
                public void onProblem(LogProblem problem) {
                    if (promises.damage == Promises.Damage.NONE) {
                        throw new Violation("a clean shutdown leaves consistent files", problem.toString());
                    }
                }
            });
        });
    }

    /** Runs a step after a random delay, as a thread pool would, unless the process has ended by then. */
    void later(String description, Step step) {
        int scheduledIn = incarnation;
        run.timeline().after(run.chance().below(run.chance().oneIn(12) ? 2_000_000 : 60_000), () -> {
            if (incarnation == scheduledIn) {
                attempt(description, step);
            }
        });
    }

    /** Runs a step, and returns whether it succeeded and the process is still up. */
    boolean attempt(String description, Step step) {
        run.log(name + ": " + description);
        Exception thrown = null;
        try {
            step.run();
        } catch (IOException | LogDirectoryException | RuntimeException e) {
            thrown = e;
            run.log(name + ": threw " + e.getClass().getSimpleName());
        }
        if (!disk.isMounted()) {
            run.tally().count("kills");
            end();
        } else if (mustStop(thrown) || !isUp()) {
            closeAfterFailure();
            end();
        } else {
            promises.durableLsn = log.flushedLsn();
        }
        return thrown == null && isUp();
    }

    /** Returns whether a broker would take the log offline. Throws if no injected fault explains the failure. */
    private boolean mustStop(Exception thrown) {
        if (events.corruption != null && promises.damage == Promises.Damage.NONE) {
            throw new Violation("only corrupt files are reported", events.corruption, thrown);
        }
        Throwable problem = events.failure == null || thrown instanceof Violation ? thrown : events.failure;
        if (problem == null) {
            return isUp() && log.stateIsCorrupt();
        }
        if (disk.hasFailed() && causedBy(problem, "Input/output error")) {
            run.tally().count("I/O errors");
            return true;
        }
        if (problem instanceof LogFullException || causedBy(problem, "No space left")) {
            if (events.failure != null) {
                throw new Violation("a full disk does not fail the directory", problem.toString(), problem);
            }
            run.tally().count("operations without space");
            return false;
        }
        if (promises.excuses(problem, events)) {
            run.tally().count("corrupt logs replaced");
            promises.abandoned = true;
            return true;
        }
        if (promises.damage != Promises.Damage.NONE
                && problem instanceof CorruptIndexException
                && events.failure == null
                && isUp()) {
            run.tally().count("lookups in corrupt indexes");
            return false;
        }
        throw Violation.of(problem);
    }

    private static boolean causedBy(Throwable problem, String message) {
        return problem != null
                && (String.valueOf(problem.getMessage()).contains(message) || causedBy(problem.getCause(), message));
    }

    private void closeAfterFailure() {
        try {
            if (isUp()) {
                log.close();
            }
        } catch (IOException | UncheckedIOException e) {
            run.log(name + ": cannot close the log");
        }
    }

    private void end() {
        log = null;
        incarnation++;
        if (promises.damage == Promises.Damage.NONE) {
            events.forgetReports(); // A killed process cannot read its files.
        }
        disk.kill();
        if (run.chance().oneIn(2)) {
            run.tally().count("power losses");
            disk.losePower();
        }
    }
}
