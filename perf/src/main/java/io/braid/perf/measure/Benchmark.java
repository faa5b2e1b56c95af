package io.braid.perf.measure;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The life cycle of a benchmark: it checks the options, runs, releases its resources, and exits with 1 if a check has
 * failed. Owned by the command's thread.
 */
public abstract class Benchmark extends PerfCommand {
    protected static final double MB = 1e6;
    protected static final double GB = 1e9;

    private final Deque<Closeable> deferred = new ArrayDeque<>();
    private Path directory;
    private boolean passed = true;

    /** Checks the rules that involve several options, and measures. */
    protected abstract void run() throws Exception;

    @Override
    public final Integer call() throws Exception {
        for (OptionSpec option : spec.commandLine().getParseResult().matchedOptions()) {
            OptionRules.problem(option).ifPresent(problem -> require(false, problem));
        }
        boolean completed = false;
        try {
            scoped(this::run);
            completed = true;
        } catch (IOException e) {
            // The message of a subclass can be a bare path.
            log(e.getClass() == IOException.class ? e.getMessage() : e.toString());
        } finally {
            check(completed);
            removeDirectory();
        }
        return passed ? 0 : 1;
    }

    /** Fails the benchmark unless the condition holds, without ending it. Returns the condition. */
    protected final boolean check(boolean good) {
        passed &= good;
        return good;
    }

    /** Schedules a cleanup for the end of the innermost {@link #scoped} task, or else of the benchmark. */
    protected final void defer(Closeable cleanup) {
        deferred.push(cleanup);
    }

    /** Runs a task, and then its deferred cleanups in reverse order. */
    protected final void scoped(Driver.Task task) throws Exception {
        int depth = deferred.size();
        Closeable cleanups = () -> cleanUpTo(depth);
        try (cleanups) {
            task.run();
        }
    }

    private void cleanUpTo(int depth) throws IOException {
        if (deferred.size() > depth) {
            try {
                deferred.pop().close();
            } finally {
                cleanUpTo(depth);
            }
        }
    }

    /** Creates a directory that is deleted at the end, unless the benchmark fails. */
    protected final Path newDirectory() throws IOException {
        if (directory == null) {
            directory = Files.createTempDirectory(temporaryParent().toAbsolutePath(), "braid-" + spec.name() + "-");
        }
        return Files.createTempDirectory(directory, "");
    }

    protected Path temporaryParent() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    private void removeDirectory() throws IOException {
        if (directory != null && passed) {
            LiveDirectory.remove(directory);
        } else if (directory != null) {
            log("the run failed; its logs remain in " + directory);
        }
    }
}
