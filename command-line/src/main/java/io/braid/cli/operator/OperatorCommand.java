package io.braid.cli.operator;

import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.controller.CommandResult;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Mixin;

/** Base class of the commands that use the operator API. */
public abstract class OperatorCommand implements Callable<Integer> {
    @Mixin
    private OperatorOptions options = new OperatorOptions();

    private final Console console;

    protected OperatorCommand(Console console) {
        this.console = console;
    }

    @Override
    public final Integer call() throws InterruptedException {
        check();
        OptionalInt code = runWithoutCluster(console);
        return code.isPresent() ? code.getAsInt() : options.call(console, this::run);
    }

    /** Runs the command and returns its exit code, if its options need no connection. */
    protected OptionalInt runWithoutCluster(Console console) {
        return OptionalInt.empty();
    }

    /** Validates the options before connecting. Throws a {@link CliException} if they are invalid. */
    protected void check() {}

    /** Runs the command and returns its exit code. */
    protected abstract int run(OperatorClient client) throws IOException, InterruptedException;

    protected boolean json() {
        return options.json();
    }

    protected void text(String line) {
        console.line(line);
    }

    public void flush() {
        console.flush();
    }

    protected void problem(String line) {
        console.error(line);
    }

    /** Prints one object as JSON or as {@code key=value} pairs. */
    public void print(Map<String, Object> line) {
        console.line(
                options.json()
                        ? Json.of(line)
                        : line.entrySet().stream()
                                .map(entry -> entry.getKey() + "=" + plain(entry.getValue()))
                                .collect(Collectors.joining(" ")));
    }

    private static String plain(Object value) {
        return value instanceof List<?> list
                ? list.isEmpty() ? "-" : list.stream().map(String::valueOf).collect(Collectors.joining(","))
                : String.valueOf(value);
    }

    /** Prints the outcome of a change to a broker. */
    protected void outcome(String description, int broker) {
        if (json()) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("broker", broker);
            line.put("outcome", description);
            print(line);
        } else {
            text(description + " broker " + broker);
        }
    }

    /** Prints the failed items and returns the exit code. */
    protected int failures(CommandResult result) {
        int code = ExitCode.DONE;
        for (CommandResult.Item item : result.items()) {
            if (!item.ok()) {
                problem(item.message());
                code = ExitCode.FAILED;
            }
        }
        return code;
    }
}
