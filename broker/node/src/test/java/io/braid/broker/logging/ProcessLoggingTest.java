package io.braid.broker.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import java.util.ServiceLoader;
import org.junit.jupiter.api.Test;

class ProcessLoggingTest {

    @Test
    void logbackDiscoversTheConfigurator() {
        assertThat(ServiceLoader.load(Configurator.class)).hasAtLeastOneElementOfType(ProcessLogging.class);
    }

    @Test
    void defaultLevelsSuitOperators() {
        LoggerContext context = new LoggerContext();

        assertThat(new ProcessLogging().configure(context))
                .isEqualTo(Configurator.ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY);

        assertThat(context.getLogger("io.braid.broker.X").getEffectiveLevel()).isEqualTo(Level.INFO);
        assertThat(context.getLogger("org.apache.ratis.grpc.client.X").getEffectiveLevel())
                .isEqualTo(Level.ERROR);
        assertThat(context.getLogger("ROOT").getAppender("STDERR").isStarted()).isTrue();
        context.stop();
    }

    @Test
    void lineHasKeyValuePairsFollowedByTheStackTrace() {
        LoggerContext context = new LoggerContext();
        LoggingEvent event = new LoggingEvent(
                "x",
                context.getLogger("io.braid.Some"),
                Level.WARN,
                "event={}\r\nb",
                new IOException("full"),
                new Object[] {7});
        event.setTimeStamp(1_000_000_000_000L);
        event.setThreadName("main");

        assertThat(new KeyValueLayout().doLayout(event).lines())
                .startsWith(
                        "time=2001-09-09T01:46:40.000Z level=WARN thread=main logger=Some event=7 b",
                        "java.io.IOException: full")
                .anyMatch(line -> line.startsWith("\tat "));
    }

    @Test
    void messagesOfEventsAndExceptionsCannotForgeLinesOrControlTheTerminal() {
        String id = "g\u001b[2J\nforged";
        IOException error = new IOException(id, new IllegalStateException(id));
        error.addSuppressed(new IllegalArgumentException(id));
        LoggingEvent event = new LoggingEvent(
                "x", new LoggerContext().getLogger("Some"), Level.WARN, "group={}", error, new Object[] {id});

        assertThat(new KeyValueLayout().doLayout(event).lines())
                .filteredOn(line -> line.contains("forged"))
                .hasSize(4)
                .allMatch(line -> line.endsWith("g\\u001b[2J forged"));
    }
}
