package io.braid.broker.node;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A class data sharing archive of the library classes. JVMs map the archive instead of reading and verifying each
 * class, which saves a third of the work of starting a test node.
 *
 * <p>The first process that finds no archive lists the classes that it loads. After it exits, a background process
 * creates the archive from that list. Later processes use it, including those of later test runs. The archive is
 * optional: a JVM ignores an incompatible one. If several test JVMs start processes concurrently, only one creates it.
 * If creation fails, there is no archive until {@code target} is deleted.
 */
final class ClassArchive {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /**
     * The library jars (true) and Braid's own classes (false). The latter change and may be in directories, which an
     * archive does not support. kafka-clients is among the latter, because the node replaces two of its classes.
     */
    private final Map<Boolean, String> classPath;

    private final Path file;
    private final Path list;

    ClassArchive() {
        String entries = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        classPath = Arrays.stream(entries.split(File.pathSeparator))
                .collect(Collectors.partitioningBy(
                        entry -> entry.endsWith(".jar")
                                && !entry.contains("/target/")
                                && !entry.contains("kafka-clients"),
                        Collectors.joining(File.pathSeparator)));
        int fits = (System.getProperty("java.vm.version") + classPath.get(true)).hashCode();
        file = Path.of("target", "libraries-" + Integer.toHexString(fits) + ".jsa")
                .toAbsolutePath();
        list = Path.of(file + ".classes");
    }

    /** Starts a main class with the class path of this JVM. */
    Process start(List<String> options, Class<?> program, List<String> arguments, ProcessBuilder.Redirect errors)
            throws IOException {
        ProcessBuilder java = new ProcessBuilder(JAVA, "-Xlog:disable", "-Xlog:all=error:stderr");
        boolean lists = false;
        if (Files.exists(file)) {
            java.command().add("-XX:SharedArchiveFile=" + file);
        } else if (isFirst()) {
            lists = true;
            java.command().add("-XX:DumpLoadedClassList=" + list);
        }
        java.command().addAll(options);
        // The archive's class path must be a prefix of the process's class path.
        java.command().addAll(List.of("-cp", classPath.get(true) + File.pathSeparator + classPath.get(false)));
        java.command().add(program.getName());
        java.command().addAll(arguments);
        Process process = java.redirectError(errors).start();
        if (lists) {
            var unused = process.onExit().thenRun(this::make);
        }
        return process;
    }

    private boolean isFirst() {
        try {
            Files.createFile(list);
            return true;
        } catch (IOException e) { // the file exists or the directory does not
            return false;
        }
    }

    private void make() {
        // A killed process leaves a partial line at the end of the list.
        String script =
                """
                sed '$d' "$2.classes" > "$2.whole" &&
                "$1" -Xshare:dump -XX:SharedClassListFile="$2.whole" -XX:SharedArchiveFile="$2.new" -cp "$3" &&
                mv "$2.new" "$2"
                """;
        try {
            new ProcessBuilder("sh", "-c", script, "sh", JAVA, file.toString(), classPath.get(true))
                    .redirectErrorStream(true)
                    .redirectOutput(new File(file + ".log"))
                    .start();
        } catch (IOException e) {
            System.err.println("cannot create the class archive: " + e);
        }
    }
}
