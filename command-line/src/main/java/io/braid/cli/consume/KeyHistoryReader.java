package io.braid.cli.consume;

import io.braid.cli.connection.KafkaFutures;
import io.braid.cli.offsets.StartOffset;
import io.braid.client.RecordHeader;
import io.braid.client.consumer.ConsumerRecord;
import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.TimestampType;

/**
 * Prints the records of one key or header value from a topic's index, and polls the index for new ones. Confined to one thread.
 *
 * @param history selects the topic, the key and the partitions
 */
record KeyHistoryReader(ConsumerSource source, RecordOutput output, KeyQuery history) {
    static final int PAGE_RECORDS = 10_000;
    private static final long POLL_MS = 100;

    /**
     * Prints records until a limit is reached. A start before the end counts the key's records, in all partitions together.
     *
     * @return the position of the remaining records if the topic has lost its index meanwhile
     */
    Optional<Cursor> read(ReadRange range, boolean exitAtEnd) {
        KeyQuery query = start(range);
        Set<Integer> ended = new HashSet<>();
        boolean filtered = false;
        boolean partial = false;
        while (output.hasRoom()) {
            KeyPage page;
            try {
                int records = filtered ? PAGE_RECORDS : (int) Math.min(output.left(), PAGE_RECORDS);
                page = read(query.withLimits(records, query.maxBytes()));
            } catch (InvalidConfigurationException e) {
                return Optional.of(query.position().orElseThrow(() -> e));
            } catch (TimeoutException e) {
                if (exitAtEnd) {
                    throw e;
                }
                continue; // a follower outlasts an outage or a rebuild of the index
            }
            if (page.overtaken()) {
                output.warn("warning: records were deleted before they were read; some may have had the " + subject());
            }
            if (page.truncated()) {
                output.warn("warning: the log has lost records that were already read; continuing where it diverges");
            }
            if (page.erased()) {
                output.warn("warning: the earlier records of the " + subject() + " were erased, or have expired");
            }
            if (page.partial() && !partial && !page.next().trail().broken()) {
                output.warn("warning: the history may be partial, because records of the topic were deleted or lost");
            }
            partial = page.partial();
            for (KeyRecord record : page.records()) {
                if (range.endsBefore(record.timestampMs())) {
                    ended.add(record.partition());
                } else if (!ended.contains(record.partition())) {
                    filtered |= !output.offer(toConsumed(record));
                }
            }
            output.flush();
            if (!page.more() && exitAtEnd) {
                break;
            }
            if (!page.more() && output.hasRoom()) {
                KafkaFutures.pause(POLL_MS);
            }
            Map<Integer, Long> next = new HashMap<>(page.next().offsets());
            ended.forEach(partition -> next.put(partition, Long.MAX_VALUE));
            Map<Integer, Integer> epochs = new HashMap<>(page.next().epochs());
            epochs.keySet().removeAll(ended);
            query = history.from(
                    new Cursor(page.next().topicId(), next, epochs, page.next().trail()));
        }
        return Optional.empty();
    }

    private String subject() {
        return history.header().isEmpty() ? "key" : "header";
    }

    private KeyPage read(KeyQuery query) {
        return source.readKey(query).requireOrder(query.topic(), query.keys().get(0));
    }

    private KeyQuery start(ReadRange range) {
        if (range.fromMs().isPresent()) {
            return history.fromTime(Math.max(0, range.fromMs().getAsLong()));
        }
        return range.start().equals(StartOffset.EARLIEST)
                ? history
                : history.from(beforeLast(range.start().value()));
    }

    /** Returns the position that is {@code count} records before the end of the history. */
    private Cursor beforeLast(long count) {
        KeyQuery backward = history.backward(true);
        for (long left = count; ; ) {
            int records = (int) Math.min(Math.max(1, left), PAGE_RECORDS);
            KeyQuery newest = backward.withLimits(records, backward.maxBytes());
            KeyPage page = count == 0 ? source.readKey(newest) : read(newest);
            left -= page.records().size();
            if (left < 0) { // a read needs at least one record, which a start at the end must not repeat
                return page.afterNewest();
            }
            if (left == 0 || !page.more()) {
                return page.next();
            }
            backward = backward.from(page.next());
        }
    }

    private ConsumerRecord<byte[], byte[]> toConsumed(KeyRecord record) {
        List<RecordHeader> headers = record.headers().stream()
                .map(header -> new RecordHeader(header.key(), header.value()))
                .toList();
        return new ConsumerRecord<>(
                new TopicPartition(history.topic(), record.partition()),
                record.offset(),
                record.leaderEpoch(),
                record.timestampMs(),
                record.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                history.header().isEmpty() ? history.keys().get(0) : record.key(),
                record.value(),
                headers);
    }
}
