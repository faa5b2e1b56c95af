package io.braid.broker.move;

import io.braid.image.CopyKey;
import io.braid.log.table.ProducerState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.records.BatchHeader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.PriorityQueue;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Carries the producers whose batches are all deleted. Each gets the header of its last batch, as compaction would leave
 * it. The headers fill the target's producer table, and lie below its log start offset. Stateless.
 */
final class DeletedProducers {
    /** The headers of this many producers take 6 MB. Those that wrote earlier count as expired. */
    private static final int MAX_PRODUCERS = 100_000;

    private DeletedProducers() {}

    /** Returns the headers, followed by the partition's first batches. Blocks. */
    static byte[] prepend(TableSnapshot tables, CopyKey key, long logStartOffset, byte[] batches) {
        PriorityQueue<ProducerState> producers =
                new PriorityQueue<>(Comparator.comparingLong(ProducerState::lastOffset));
        try (TableReader reader = tables.reader()) {
            reader.forEachProducer(
                    key.topicId().getMostSignificantBits(),
                    key.topicId().getLeastSignificantBits(),
                    key.storedAs(),
                    producer -> {
                        if (producer.lastOffset() < logStartOffset
                                && producers.add(producer)
                                && producers.size() > MAX_PRODUCERS) {
                            producers.remove();
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        ByteBuffer all = ByteBuffer.allocate(producers.size() * BatchHeader.SIZE + batches.length);
        while (!producers.isEmpty()) {
            writeHeader(all, producers.remove());
        }
        return all.put(batches).array();
    }

    private static void writeHeader(ByteBuffer out, ProducerState producer) {
        int delta = producer.lastOffsetDelta();
        int baseSequence = producer.lastSequence() < 0 ? -1 : (producer.lastSequence() - delta) & Integer.MAX_VALUE;
        DefaultRecordBatch.writeEmptyHeader(
                out,
                BatchHeader.MAGIC,
                producer.producerId(),
                producer.epoch(),
                baseSequence,
                producer.lastOffset() - delta,
                producer.lastOffset(),
                0,
                TimestampType.CREATE_TIME,
                -1,
                false,
                false);
    }
}
