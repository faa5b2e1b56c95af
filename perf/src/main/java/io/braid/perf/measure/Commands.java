package io.braid.perf.measure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs external programs. */
public final class Commands {
    /** The launcher of the running JVM. */
    public static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    private Commands() {}

    /**
     * The exit status and output of a program.
     *
     * @param status the exit status, or -1 if the program timed out and was killed
     */
    public record Outcome(int status, String output) {
        public boolean ok() {
            return status == 0;
        }

        /** Returns the output, or throws it after the problem if the program failed. */
        public String orThrow(String problem) throws IOException {
            if (!ok()) {
                throw new IOException(problem + ": " + output);
            }
            return output;
        }
    }

    /** Builds a command line. A list contributes its elements, and any other part its string form. */
    public static List<String> words(Object... parts) {
        return Stream.of(parts)
                .<Object>flatMap(part -> part instanceof List<?> several ? several.stream() : Stream.of(part))
                .map(Object::toString)
                .toList();
    }

    /** Runs a program, given as {@link #words}, to completion. Merges its standard output and standard error. */
    public static Outcome run(Duration timeout, Object... command) throws IOException, InterruptedException {
        Path output = Files.createTempFile("braid-perf", ".out");
        try {
            Process process = new ProcessBuilder(words(command))
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            process.getOutputStream().close();
            boolean ended = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            if (!ended) {
                process.destroyForcibly().waitFor();
            }
            String text = Files.readString(output, StandardCharsets.ISO_8859_1).strip();
            return new Outcome(ended ? process.exitValue() : -1, text);
        } finally {
            Files.deleteIfExists(output);
        }
    }
}
