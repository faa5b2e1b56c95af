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
 * Classes of libraries in one file, which JVMs map instead of reading and checking each class (class data sharing): a test's node starts
 * with a third less work.
 *
 * <p>The first process that finds no archive lists what it loads. When it has ended, another process makes the archive from that list,
 * while tests go on, and later ones use it, also in other runs. Nothing depends on it: JVMs ignore an archive that does not fit them.
 * Of several JVMs whose processes begin at once one makes it. If that fails, there is none until {@code target} is deleted.
 */
final class ClassArchive {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** Jars of libraries (true), and what is built here: that changes, and is in directories too, which an archive cannot serve. */
    private final Map<Boolean, String> classPath;

    private final Path file;
    private final Path list;

    ClassArchive() {
        String entries = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        classPath = Arrays.stream(entries.split(File.pathSeparator))
                .collect(Collectors.partitioningBy(
                        entry -> entry.endsWith(".jar") && !entry.contains("/target/"),
                        Collectors.joining(File.pathSeparator)));
        int fits = (System.getProperty("java.vm.version") + classPath.get(true)).hashCode();
        file = Path.of("target", "libraries-" + Integer.toHexString(fits) + ".jsa")
                .toAbsolutePath();
        list = Path.of(file + ".classes");
    }

    /** Starts a program of this class path. */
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
        // An archive serves class paths that begin with its own.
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
        } catch (IOException e) { // there already, or no such directory
            return false;
        }
    }

    private void make() {
        // A killed process leaves half a line at the end of the list.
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
            System.err.println("no archive of classes: " + e);
        }
    }
}
