package io.braid.perf.measure;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The base class of the tools. Results go to standard output, and progress and tables to standard error. */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class PerfCommand implements Callable<Integer> {

    @Spec
    protected CommandSpec spec;

    /** Throws a usage error with the message unless the condition holds. */
    protected final void require(boolean condition, String message) {
        if (!condition) {
            throw new ParameterException(spec.commandLine(), message);
        }
    }

    protected final void rejectIf(boolean condition, String message) {
        require(!condition, message);
    }

    /** Creates the directory if necessary, and throws a usage error unless it is empty. */
    protected final void requireEmpty(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(Files.createDirectories(directory))) {
            require(files.findAny().isEmpty(), directory + " is not empty");
        }
    }

    protected final void print(ResultLine line) {
        line.print(out());
    }

    /** Prints a progress message, prefixed with the name of the command. */
    protected final void log(String message) {
        err().println(spec.name() + ": " + message);
        err().flush();
    }

    protected final PrintWriter out() {
        return spec.commandLine().getOut();
    }

    protected final PrintWriter err() {
        return spec.commandLine().getErr();
    }
}
