package io.braid.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.config.value.QueueOrdering;
import io.braid.broker.queue.core.QueueFixture.Job;
import io.braid.broker.queue.store.QueueRecordFormat;
import io.braid.broker.queue.store.Row;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.LongStream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Continues a queue from the records that {@code metadata.version} 12 wrote for it. They have rows of every table. */
class StoredQueueTest {
    private final QueueFixture queue = new QueueFixture(true, 1 << 28);
    private final QueueFixture.Worker worker = queue.new Worker("a");

    @BeforeEach
    void produce() {
        queue.ordering = QueueOrdering.KEY;
        queue.deadLetterTopic = true;
        queue.produce(6, i -> new Job(1, 1, 0));
        queue.produce(2, i -> new Job(0, 1, queue.nowMs + 60_000));
        queue.produce(1100, i -> new Job(2 + i, 2, 0));
    }

    /** Offset 0 was accepted, 1 is being redriven, 2 is being dead-lettered, and 3 has a backoff of 30 s. */
    @Test
    void continuesWhereItStopped() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/metadata-version-12-queue.bin")) {
            MemoryRecords.readableRecords(ByteBuffer.wrap(in.readAllBytes()))
                    .records()
                    .forEach(record -> queue.stateLog.add(
                            new QueueRecordFormat().read(Utils.toArray(record.key()), Utils.toArray(record.value()))));
        }
        assertThat(queue.stateLog.stream()
                        .flatMap(record -> record.rows().stream())
                        .map(Row::table)
                        .distinct())
                .hasSize(8);

        queue.failOver();

        assertThat(worker.drain()).isEqualTo(LongStream.range(8, 1108).boxed().toList());
        assertThat(queue.deadLetters).containsExactly(2L);
        queue.advance(30_000);
        assertThat(worker.drain()).containsExactly(3L, 1L, 4L, 5L);
        queue.advance(30_000);
        assertThat(worker.drain()).containsExactly(6L, 7L);
    }

    @Test
    void deadLetterPageOfLevel17MarksUncopiedRecords() {
        long[] stored = {5, 2, 0x1_0000_0064L, 8, 9};
        DeadLetterHistory.Page page = new DeadLetterHistory.Page(1, stored);
        RecordRange range = page.ranges().findFirst().orElseThrow();

        assertThat(page.isUncopied()).isTrue();
        assertThat(range.recordBytes).isEqualTo(100);
        assertThat(DeadLetterHistory.Page.fieldsOf(range, true)).isEqualTo(stored);
        assertThat(DeadLetterHistory.Page.fieldsOf(range, false)).containsExactly(5, 2, 100, 8, 9);
    }
}
