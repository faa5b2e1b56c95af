package io.braid.client.consumer;

import io.braid.client.KeyReads;
import io.braid.client.RecordHeader;
import io.braid.protocol.keys.KeyList;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyResult;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.record.TimestampType;

/** The consumer's reads by key, which block and deserialize on the calling thread. Thread-safe. */
record KeyHistories<K, V>(ConsumerParts parts, Deserializer<K> keys, Deserializer<V> values) {

    KeyHistory<K, V> history(String topic, byte[] key, HistoryOptions options) {
        return page(options.query(topic, "", key));
    }

    KeyHistory<K, V> byHeader(String topic, String name, byte[] value, HistoryOptions options) {
        return page(options.query(topic, name, value).ofHeader(name));
    }

    private KeyHistory<K, V> page(KeyQuery query) {
        KeyPage page = read(query).page();
        return typed(query, query.subject(), page, page.partial());
    }

    KeyListPage<K, V> keys(KeyListQuery query) {
        String topic = query.topic();
        KeyList page = await(timeout -> KeyReads.list(parts.cluster, query, timeout));
        List<ListedKey> withContent =
                query.withContent() ? page.requireOrder(topic).keys() : List.of();
        return new KeyListPage<>(
                page.keys().stream()
                        .map(one -> deserializing(topic, one.latest(), () -> key(topic, one.key())))
                        .toList(),
                withContent.stream()
                        .map(one -> typed(topic, one.key(), one.latest()))
                        .toList(),
                page.next().map(KeyListPosition::toText),
                page.partial());
    }

    KeyHistory<K, V> last(String topic, byte[] key, int count) {
        KeyQuery query = KeyQuery.history(topic, key, count).backward(true);
        KeyHistory<K, V> newestFirst = complete(
                query, key, read(query.withLimits(count, Integer.MAX_VALUE)).page());
        List<ConsumerRecord<K, V>> records = new ArrayList<>(newestFirst.records());
        Collections.reverse(records);
        return new KeyHistory<>(
                records,
                newestFirst.position(),
                newestFirst.more(),
                newestFirst.openTransaction(),
                false,
                newestFirst.logTruncated(),
                newestFirst.version(),
                newestFirst.erased(),
                newestFirst.partial());
    }

    List<KeyHistory<K, V>> latest(String topic, List<byte[]> wanted) {
        List<KeyHistory<K, V>> found = new ArrayList<>(wanted.size());
        while (found.size() < wanted.size()) {
            KeyQuery query = KeyQuery.latest(topic, wanted.subList(found.size(), wanted.size()))
                    .withLimits(1, Integer.MAX_VALUE);
            List<KeyPage> pages = read(query).pages();
            for (int i = 0; i < pages.size(); i++) {
                found.add(complete(query, query.keys().get(i), pages.get(i)));
            }
        }
        return Collections.unmodifiableList(found);
    }

    /** Rejects a page that the timeout has ended, because the caller would take it for the entire result. */
    private KeyHistory<K, V> complete(KeyQuery query, byte[] key, KeyPage page) {
        if (page.more() && page.records().size() < query.maxRecords()) {
            throw new TimeoutException("the read by key found only "
                    + page.records().size() + " of "
                    + query.maxRecords() + " records in topic " + query.topic() + " within "
                    + parts.config.apiTimeout().toMillis() + " ms; raise apiTimeout, or read the history in pages");
        }
        return typed(query, key, page, page.lacksNewest(query.maxRecords()));
    }

    private KeyResult read(KeyQuery query) {
        return await(timeout -> KeyReads.read(parts.cluster, query, timeout));
    }

    private <T> T await(Function<Duration, CompletableFuture<T>> start) {
        parts.checkMayWait();
        // The read gives up first, because it knows the cause.
        Duration timeout = parts.config.apiTimeout().multipliedBy(9).dividedBy(10);
        CompletableFuture<T> read = start.apply(timeout);
        try {
            return parts.waits.await(read);
        } finally {
            read.cancel(false);
        }
    }

    private KeyHistory<K, V> typed(KeyQuery query, byte[] key, KeyPage page, boolean partial) {
        String topic = query.topic();
        return new KeyHistory<>(
                page.requireOrder(topic, key).records().stream()
                        .map(record -> typed(topic, query.header().isEmpty() ? key : record.key(), record))
                        .toList(),
                page.next().toText(key),
                page.more(),
                page.pending(),
                page.overtaken(),
                page.truncated(),
                page.version().map(KeyVersion::toString),
                page.erased(),
                partial);
    }

    private ConsumerRecord<K, V> typed(String topic, byte[] key, KeyRecord record) {
        return deserializing(
                topic,
                record,
                () -> new ConsumerRecord<>(
                        new TopicPartition(topic, record.partition()),
                        record.offset(),
                        record.leaderEpoch(),
                        record.timestampMs(),
                        record.logAppendTime() ? TimestampType.LOG_APPEND_TIME : TimestampType.CREATE_TIME,
                        key(topic, key),
                        record.value() == null ? null : values.deserialize(topic, ByteBuffer.wrap(record.value())),
                        record.headers().stream()
                                .map(header -> new RecordHeader(header.key(), header.value()))
                                .toList()));
    }

    private K key(String topic, byte[] key) {
        return key == null ? null : keys.deserialize(topic, ByteBuffer.wrap(key.clone()));
    }

    private static <T> T deserializing(String topic, KeyRecord record, Supplier<T> conversion) {
        try {
            return conversion.get();
        } catch (RuntimeException e) {
            throw new UnreadableRecordException(
                    new TopicPartition(topic, record.partition()),
                    record.offset(),
                    record.offset() + 1,
                    "cannot deserialize a record",
                    e);
        }
    }
}
