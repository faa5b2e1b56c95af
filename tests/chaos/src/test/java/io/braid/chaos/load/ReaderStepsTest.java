package io.braid.chaos.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.HistoryFormat;
import io.braid.chaos.history.Op;
import io.braid.chaos.history.Value;
import io.braid.perf.measure.load.LoadConsumer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.DisconnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReaderStepsTest {
    @TempDir
    private Path directory;

    private Supplier<Map<Integer, List<Read>>> nextPoll = Map::of;

    @SuppressWarnings("ArrayRecordComponent") // Reads are never compared.
    private record Read(long offset, byte[] value) {}

    /** Returns scripted results from each poll. */
    private final class Scripted implements LoadConsumer {
        @Override
        public void assign(Collection<TopicPartition> partitions) {}

        @Override
        public void seek(TopicPartition partition, long offset) {}

        @Override
        public void assignFromBeginning(Collection<TopicPartition> partitions) {}

        @Override
        public void subscribe(String topic, ConsumerRebalanceListener listener) {}

        @Override
        public int poll(Duration timeout, RecordVisitor visitor) {
            Map<Integer, List<Read>> records = nextPoll.get();
            records.forEach((partition, all) ->
                    all.forEach(record -> visitor.onRecord("t", partition, record.offset(), record.value())));
            return records.size();
        }

        @Override
        public void commit(Map<TopicPartition, OffsetAndMetadata> nextOffsets) {}

        @Override
        public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
            return Map.of();
        }

        @Override
        public void close() {}
    }

    private static Read read(long offset, int sequence) {
        return new Read(offset, Payload.of(Value.of(1, sequence), 30));
    }

    private List<Op> poll(boolean good) throws IOException {
        Path file = directory.resolve("history");
        try (HistoryFile history = new HistoryFile(file)) {
            ReaderSteps steps = new ReaderSteps(history, "r1", new Scripted());
            assertThat(steps.poll(Duration.ZERO)).isEqualTo(good);
            assertThat(steps.nextOffset(9)).isEqualTo(-1);
        }
        return Files.readAllLines(file).stream().map(HistoryFormat::parse).toList();
    }

    @Test
    void eachRunOfConsecutiveOffsetsIsOneLine() throws IOException {
        nextPoll = () -> Map.of(3, List.of(read(10, 0), read(11, 1), read(13, 2)));

        List<Op> ops = poll(true);

        assertThat(ops).hasSize(2).allMatch(Op.Poll.class::isInstance);
        assertThat(((Op.Poll) ops.get(0)).offset()).isEqualTo(10);
        assertThat(((Op.Poll) ops.get(0)).values()).containsExactly(Value.of(1, 0), Value.of(1, 1));
        assertThat(((Op.Poll) ops.get(1)).offset()).isEqualTo(13);
    }

    @Test
    void corruptPayloadIsRecorded() throws IOException {
        byte[] corrupt = Payload.of(Value.of(1, 1), 30);
        corrupt[29]++;
        nextPoll = () -> Map.of(0, List.of(new Read(5, corrupt)));

        assertThat(poll(true))
                .singleElement()
                .matches(op -> op instanceof Op.Note note
                        && note.kind() == Op.Note.Kind.CORRUPT
                        && note.text().contains("offset 5"));
    }

    @Test
    void onlyOutOfRangeErrorsAreAnomalies() throws IOException {
        nextPoll = () -> {
            throw new OffsetOutOfRangeException(Map.of());
        };
        assertThat(poll(false))
                .singleElement()
                .matches(op -> op instanceof Op.Note note && note.kind() == Op.Note.Kind.OUT_OF_RANGE);

        nextPoll = () -> {
            throw new DisconnectException("gone");
        };
        assertThat(poll(false))
                .singleElement()
                .matches(op -> op instanceof Op.Note note && note.kind() == Op.Note.Kind.ERROR);
    }
}
