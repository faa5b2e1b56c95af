package io.braid.broker.move;

import io.braid.image.CopyKey;
import io.braid.log.table.ProducerState;
import io.braid.log.table.StreamState;
import io.braid.log.table.TableReader;
import io.braid.log.table.TableSnapshot;
import io.braid.protocol.records.BatchHeader;
import io.braid.protocol.records.CommandId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/**
 * Carries the producers whose batches are all deleted. Each gets the header of its last batch, as compaction would leave
 * it. The headers fill the target's producer table, and lie below its log start offset. The last one also carries the state of a
 * stream. Stateless.
 */
final class DeletedProducers {
    /** The headers of this many producers take 6 MB. Further producers follow in the next chunks. */
    private static final int MAX_PRODUCERS = 100_000;

    private DeletedProducers() {}

    /**
     * The content of a chunk.
     *
     * @param last whether the bytes have all remaining headers, followed by the partition's first batches
     */
    @SuppressWarnings("ArrayRecordComponent") // the bytes go into one request without a copy
    record Page(byte[] bytes, boolean last) {}

    /** Returns the next headers at or after {@code fromOffset}. Blocks. */
    static Page prepend(TableSnapshot tables, CopyKey key, long fromOffset, long logStartOffset, byte[] batches) {
        List<ProducerState> producers = oldest(tables, key, fromOffset, logStartOffset);
        boolean last = producers.size() < MAX_PRODUCERS;
        ByteBuffer headers = ByteBuffer.allocate(producers.size() * BatchHeader.SIZE);
        producers.forEach(producer -> writeHeader(headers, producer));
        headers.flip();
        StreamState stream = tables.stream(key.topicId(), key.storedAs());
        ByteBuffer rest = ByteBuffer.wrap(last ? batches : new byte[0]);
        if (!stream.isNone() && producers.isEmpty()) {
            rest = StreamState.join(stream.carriedBelow(logStartOffset), rest);
        } else if (!stream.isNone()) {
            int lastHeader = headers.limit() - BatchHeader.SIZE;
            rest = StreamState.join(stream.carriedBy(headers.slice(lastHeader, BatchHeader.SIZE)), rest);
            headers.limit(lastHeader);
        }
        ByteBuffer all = ByteBuffer.allocate(headers.limit() + rest.limit());
        return new Page(all.put(headers).put(rest).array(), last);
    }

    /** Returns the first producers whose last batch ends within a range, in offset order. */
    private static List<ProducerState> oldest(TableSnapshot tables, CopyKey key, long fromOffset, long endOffset) {
        Comparator<ProducerState> byOffset = Comparator.comparingLong(ProducerState::lastOffset);
        PriorityQueue<ProducerState> producers = new PriorityQueue<>(byOffset.reversed());
        try (TableReader reader = tables.reader()) {
            reader.forEachProducer(
                    key.topicId().getMostSignificantBits(),
                    key.topicId().getLeastSignificantBits(),
                    key.storedAs(),
                    producer -> {
                        if (producer.lastOffset() >= fromOffset
                                && producer.lastOffset() < endOffset
                                && producers.add(producer)
                                && producers.size() > MAX_PRODUCERS) {
                            producers.remove();
                        }
                    });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return producers.stream().sorted(byOffset).toList();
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
                CommandId.isCommand(producer.producerId()) ? producer.commandTimestampMs() : -1,
                false,
                false);
    }
}
