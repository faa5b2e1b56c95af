package io.braid.perf.profile;

import io.braid.perf.measure.Jcmd;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Samples the stacks of another JVM of the same user by loading async-profiler into it. Includes kernel frames if this
 * user may see them. Immutable; blocks.
 *
 * @param event the profiler event; per-thread timers (ctimer) need no privileges but do not capture kernel frames
 */
record StackSampler(Path directory, Path library, String event) {
    private static final String SETTINGS = "interval=2ms,threads,ann";
    private static final String LOADED = "return code: 0";

    /**
     * Extracts the profiler library.
     *
     * @param directory a directory that the sampled JVMs can read and write
     * @throws IOException if this platform is not supported
     */
    static StackSampler in(Path directory) throws IOException {
        String arch = System.getProperty("os.arch").toLowerCase(Locale.ROOT);
        String resource = "/linux-" + (arch.equals("aarch64") ? "arm64" : "x64") + "/libasyncProfiler.so";
        Path library = directory.resolve("libasyncProfiler.so");
        try (InputStream in = StackSampler.class.getResourceAsStream(resource)) {
            if (in == null || !System.getProperty("os.name").equals("Linux")) {
                throw new IOException("the profiler requires Linux on x64 or arm64, but this is "
                        + System.getProperty("os.name") + " on " + arch);
            }
            Files.copy(in, library);
        }
        return new StackSampler(directory, library, kernelIsShown() ? "cpu" : "ctimer");
    }

    /** Whether kernel symbol addresses, which are needed to resolve kernel frames, are visible (nonzero). */
    private static boolean kernelIsShown() {
        try (Stream<String> symbols = Files.lines(Path.of("/proc/kallsyms"), StandardCharsets.ISO_8859_1)) {
            return symbols.limit(100).anyMatch(line -> !line.startsWith("0000000000000000"));
        } catch (IOException e) {
            return false;
        }
    }

    void start(long pid) throws IOException, InterruptedException {
        try {
            start(pid, event);
        } catch (IOException e) {
            start(pid, "ctimer"); // A container may deny perf_events even though symbols are visible.
        }
    }

    private void start(long pid, String sampledEvent) throws IOException, InterruptedException {
        String output = run(pid, "start,event=" + sampledEvent + "," + SETTINGS);
        if (!output.contains(LOADED)) {
            throw new IOException("cannot load the profiler into process " + pid + ": " + output);
        }
    }

    /** Stops sampling and returns the stacks. */
    List<SampledStack> stop(long pid) throws IOException, InterruptedException {
        Path file = directory.resolve("stacks-" + pid);
        String output = run(pid, "stop,file=" + file + ",collapsed,threads,ann");
        if (!Files.exists(file)) {
            throw new IOException("the profiler produced no output: " + output.strip());
        }
        try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
            return lines.map(SampledStack::parse).toList();
        } finally {
            Files.delete(file);
        }
    }

    private String run(long pid, String command) throws IOException, InterruptedException {
        return Jcmd.of(pid).run("JVMTI.agent_load", library.toString(), '"' + command + '"');
    }
}
