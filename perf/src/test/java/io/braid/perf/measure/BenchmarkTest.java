package io.braid.perf.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

class BenchmarkTest {
    private final List<String> events = new ArrayList<>();
    private final StringWriter errors = new StringWriter();

    @TempDir
    Path parent;

    @Command(name = "example")
    final class Example extends Benchmark {
        @Option(names = "--sizes", split = ",")
        List<Double> sizes;

        @Range(min = 0, max = 9)
        @Option(names = "--delay")
        Optional<Integer> delay;

        @Mixin
        Timing time = new Timing(1, 1);

        @OneOf({"pass", "fail", "throw"})
        @Option(names = "--outcome")
        String outcome = "pass";

        @Override
        protected Path temporaryParent() {
            return parent;
        }

        @Override
        protected void run() throws Exception {
            newDirectory();
            defer(() -> events.add("first"));
            scoped(() -> defer(() -> events.add("scoped")));
            defer(() -> events.add("last"));
            check(!outcome.equals("fail"));
            if (outcome.equals("throw")) {
                throw new IOException("broken");
            }
        }
    }

    private int execute(String argument) {
        return new CommandLine(new Example())
                .setErr(new PrintWriter(errors, true))
                .execute(argument);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "--sizes=1,0; --sizes must be positive, but is 0",
                "--sizes=NaN; --sizes must be positive",
                "--delay=10; --delay must be from 0 to 9, but is 10",
                "--warm-up=-1; --warm-up must be at least 0, but is -1",
                "--outcome=x; --outcome must be one of pass, fail, throw, but is x"
            })
    void invalidOptionIsAUsageError(String argument, String message) {
        assertThat(execute(argument)).isEqualTo(2);
        assertThat(errors.toString()).startsWith(message);
        assertThat(events).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"--delay=0, 0", "--outcome=fail, 1", "--outcome=throw, 1"})
    void cleanupsRunInReverseAndOnlyAFailureKeepsTheLogs(String argument, int status) {
        assertThat(execute(argument)).isEqualTo(status);
        assertThat(events).containsExactly("scoped", "last", "first");
        assertThat(parent.toFile().list()).hasSize(status);
    }
}
