package io.braid.perf.streams;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReceivedEventsTest {
    private final List<Long> delivered = new ArrayList<>();
    private final ReceivedEvents events = new ReceivedEvents(delivered::add);

    private static String event(int sequence) {
        return "id: " + sequence + "\nevent: data\ndata:" + ReceivedEvents.value(sequence, 100L + sequence, 20)
                + "\n\n";
    }

    @Test
    void countsGapsAndDuplicatesWhereverTheTextIsSplit() {
        (event(0) + event(0) + event(3)).chars().forEach(c -> events.onText(Character.toString(c)));

        assertThat(delivered).containsExactly(100L, 103L);
        assertThat(events.duplicates()).isEqualTo(1);
        assertThat(events.gaps()).isEqualTo(2);
    }

    @Test
    void resumesBeforeAnIncompleteEvent() {
        events.onText(event(0) + event(1).strip());

        assertThat(events.resume()).isEqualTo("0");
        events.onText(event(1));
        assertThat(delivered).containsExactly(100L, 101L);
        assertThat(events.duplicates()).isZero();
    }
}
