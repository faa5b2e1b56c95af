package io.braid.cli.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.cli.console.TestConsole;
import io.braid.client.consumer.ConsumerRecord;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class ConsoleTest {
    private static final String GROUP = "g\u001b[2J\nforged";

    @Test
    void stringsFromClientsCannotForgeLinesOrControlTheTerminal() {
        TestConsole streams = new TestConsole();

        streams.console().text(GROUP + " ");
        streams.console().line(GROUP);
        streams.console().error(GROUP);

        assertThat(streams.out()).isEqualTo("g\\u001b[2J\\nforged g\\u001b[2J\\nforged\n");
        assertThat(streams.err()).isEqualTo("braid: g\\u001b[2J; forged\n");
    }

    @Test
    void payloadIsEscapedOnlyOnATerminal() {
        byte[] value = GROUP.getBytes(StandardCharsets.UTF_8);
        ConsumerRecord<byte[], byte[]> record = new ConsumerRecord<>(
                new TopicPartition("t", 0), 0, 0, 0, TimestampType.CREATE_TIME, null, value, List.of());
        TestConsole pipe = new TestConsole();
        TestConsole terminal = new TestConsole();

        new PlainRecordPrinter(pipe.console(), Optional.empty(), true, false).print(record);
        new PlainRecordPrinter(terminal.console(), Optional.empty(), true, true).print(record);

        assertThat(pipe.bytes()).isEqualTo(value);
        assertThat(terminal.out()).isEqualTo("g\\u001b[2J\nforged");
    }
}
