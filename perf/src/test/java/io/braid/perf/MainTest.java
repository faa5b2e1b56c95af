package io.braid.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class MainTest {

    @Test
    void brokerFailureIsReportedInOneLine() {
        StringWriter errors = new StringWriter();
        int exit = Main.commandLine()
                .setErr(new PrintWriter(errors, true))
                .execute("produce", "--bootstrap", "nowhere.invalid:9092");

        assertThat(exit).isEqualTo(1);
        assertThat(errors.toString().lines())
                .singleElement()
                .asString()
                .startsWith("braid perf produce: ")
                .contains("bootstrap");
    }

    @Test
    void helpShowsTheDefaultRatherThanTheGivenValue() {
        StringWriter help = new StringWriter();

        Main.commandLine().setOut(new PrintWriter(help, true)).execute("produce", "--seconds=7", "--help");

        assertThat(help.toString()).containsIgnoringWhitespaces("Measurement time (default: 15).");
    }

    @Test
    void percentSignInAnOptionCausesNoWarning() {
        CommandLine erase = Main.commandLine()
                .getSubcommands()
                .get("archive")
                .getSubcommands()
                .get("erase");
        ByteArrayOutputStream warnings = new ByteArrayOutputStream();
        PrintStream original = System.err;
        System.setErr(new PrintStream(warnings, true, StandardCharsets.UTF_8));
        try {
            assertThat(erase.getUsageMessage()).containsIgnoringWhitespaces("5% of the records (default: 10000).");
        } finally {
            System.setErr(original);
        }

        assertThat(warnings.size()).isZero();
    }
}
