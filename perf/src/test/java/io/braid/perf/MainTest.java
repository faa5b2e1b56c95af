package io.braid.perf;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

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
}
