package io.braid.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.json.Fields;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("smoke")
class TableTest {
    private final TestConsole console = new TestConsole();
    private final Table table = new Table(console.console());

    @Test
    void alignsWideCharactersNumbersAndMissingCells() {
        table.add(Fields.of("group", "注文").with("inFlight", 5e7));
        table.add(Fields.of("group", "billing").with("inFlight", null).with("isr", List.of(1, 2)));
        table.end();

        assertThat(console.out().lines())
                .containsExactly("GROUP    IN-FLIGHT  ISR", "注文      50000000  -", "billing          -  1,2");
    }

    @Test
    void streamsPagesAndRepeatsOnlyAChangedHeader() {
        for (int i = 0; i < 2 * Table.PAGE_ROWS; i++) {
            table.add(Fields.of("topic", "a").with("lag", 1));
        }
        assertThat(console.out().lines()).hasSize(2 * Table.PAGE_ROWS + 1);

        table.add(Fields.of("topic", "two\nlines").with("lag", 1));
        table.end();

        assertThat(console.out().lines()).hasSize(2 * Table.PAGE_ROWS + 3);
    }
}
