package io.braid.perf.measure;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the JDK's jcmd against one process. Each call blocks for at most ten minutes. */
public record Jcmd(Path program, long pid) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    /**
     * Locates jcmd in the running JDK, then in JAVA_HOME, then on the PATH.
     *
     * @throws IOException if jcmd is not found
     */
    public static Jcmd of(long pid) throws IOException {
        String name = File.separatorChar == '/' ? "jcmd" : "jcmd.exe";
        Stream<Path> javas = Stream.concat(
                        Stream.of(System.getProperty("java.home")),
                        Optional.ofNullable(System.getenv("JAVA_HOME")).stream())
                .map(home -> Path.of(home, "bin"));
        Stream<Path> path = Stream.of(
                        Optional.ofNullable(System.getenv("PATH")).orElse("").split(File.pathSeparator, -1))
                .map(Path::of);
        Path found = Stream.concat(javas, path)
                .map(directory -> directory.resolve(name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() -> new IOException("jcmd not found: " + System.getProperty("java.home")
                        + " is a JRE. Set JAVA_HOME to a JDK of the node's version or newer, and run this command as"
                        + " the node's user on its machine or in its container"));
        return new Jcmd(found, pid);
    }

    /**
     * Runs a diagnostic command in the process.
     *
     * @return the output
     * @throws IOException if the command fails, or the process has exited or is not a JVM of this user
     */
    public String run(String... command) throws IOException, InterruptedException {
        return Commands.run(TIMEOUT, program, pid, List.of(command))
                .orThrow("cannot attach to process " + pid + " with " + program);
    }
}
