package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.load.LoadConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;

/**
 * Polls one consumer and records the results in the history. Owned by the consumer's thread; any thread may call
 * {@link #nextOffset}.
 */
final class ReaderSteps {
    private final HistoryFile history;
    private final String process;
    private final LoadConsumer consumer;
    private final Map<Integer, Long> next = new ConcurrentHashMap<>();
    private int polls;

    @SuppressWarnings("ArrayRecordComponent") // Reads are never compared.
    private record Read(long offset, byte[] value) {}

    ReaderSteps(HistoryFile history, String process, LoadConsumer consumer) {
        this.history = history;
        this.process = process;
        this.consumer = consumer;
    }

    void assignFromZero(List<TopicPartition> partitions) {
        consumer.assign(partitions);
        partitions.forEach(partition -> seek(partition, 0));
    }

    void seek(TopicPartition partition, long offset) {
        consumer.seek(partition, offset);
        history.add(new Op.Assign(history.nowMs(), process, "", partition.partition(), offset));
    }

    /** Returns the next offset to read, or -1. */
    long nextOffset(int partition) {
        return next.getOrDefault(partition, -1L);
    }

    /** Clears the position in the partition until the next record arrives. */
    void forget(int partition) {
        next.remove(partition);
    }

    /**
     * Polls once.
     *
     * @return false if the poll failed
     */
    boolean poll(Duration timeout) {
        try {
            Map<Integer, List<Read>> records = new HashMap<>();
            consumer.poll(
                    timeout,
                    (topic, partition, offset, value) -> records.computeIfAbsent(partition, p -> new ArrayList<>())
                            .add(new Read(offset, value)));
            polls++;
            records.forEach(this::keep);
            return true;
        } catch (WakeupException | InterruptException e) {
            return true;
        } catch (OffsetOutOfRangeException e) {
            // The run deletes no records and every position was read before, so the log must have been truncated.
            history.note(Op.Note.Kind.OUT_OF_RANGE, process, e.toString());
            return false;
        } catch (KafkaException e) {
            history.error(process, e);
            return false;
        }
    }

    private void keep(int partition, List<Read> records) {
        List<Long> run = new ArrayList<>();
        long first = -1;
        for (Read record : records) {
            OptionalLong value = Payload.read(record.value());
            if (value.isEmpty()) {
                history.note(
                        Op.Note.Kind.CORRUPT,
                        process,
                        "partition " + partition + " offset " + record.offset() + " has a corrupt payload");
                continue;
            }
            if (record.offset() != first + run.size()) {
                write(partition, first, run);
                run.clear();
                first = record.offset();
            }
            run.add(value.getAsLong());
        }
        write(partition, first, run);
        next.put(partition, records.get(records.size() - 1).offset() + 1);
    }

    private void write(int partition, long first, List<Long> values) {
        if (!values.isEmpty()) {
            history.add(new Op.Poll(history.nowMs(), process, polls, partition, first, values));
        }
    }
}
