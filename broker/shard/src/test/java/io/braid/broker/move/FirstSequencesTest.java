package io.braid.broker.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.peer.MoveRequest.Sequences;
import io.braid.log.state.StateBudget;
import io.braid.log.table.LogTables;
import java.util.List;
import org.junit.jupiter.api.Test;

class FirstSequencesTest {
    private final LogTables tables = new LogTables(new StateBudget(1 << 20), 42);
    private final int partition = tables.partitions.findOrAdd(9, 9, 0);

    @Test
    void targetAdoptsTheFirstSequenceOnlyForTheSameLastBatch() {
        addProducers(3);

        FirstSequences.apply(
                tables.producers,
                partition,
                List.of(sequences(0, 0, 5, 9), sequences(1, 1, 5, 9), sequences(2, 0, 5, 8), sequences(3, 0, 5, 9)));

        assertThat(FirstSequences.collect(tables.producers, partition))
                .containsExactlyInAnyOrder(sequences(0, 0, 5, 9), sequences(1, 0, 7, 9), sequences(2, 0, 7, 9));
    }

    @Test
    void sourceSendsTheProducersThatWroteLast() {
        addProducers(1_001);

        assertThat(FirstSequences.collect(tables.producers, partition))
                .extracting(Sequences::producerId)
                .hasSize(1_000)
                .doesNotContain(0L);
    }

    private void addProducers(int count) {
        for (int id = 0; id < count; id++) {
            tables.producers.setFirstSequence(tables.producers.put(partition, id, (short) 0, 9, id, 0, 1), 7);
        }
    }

    private static Sequences sequences(long producerId, int epoch, int first, int last) {
        return new Sequences(producerId, (short) epoch, first, last);
    }
}
