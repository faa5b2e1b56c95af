package io.braid.broker.mqtt;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.data.WriteResult;
import io.braid.broker.handler.Futures;
import io.braid.broker.reader.Fetched;
import io.braid.broker.writer.Append;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyRecord;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.records.CommandId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Replaces retained messages. A replaced connection's append can arrive at any time, so each record names its session and its place in
 * that session's history, and each append depends on the record that it replaces. Owned by its worker's loop.
 */
final class RetainedStore {
    private static final int PAIR_BYTES = 2 * Long.BYTES;
    private static final int MAX_ATTEMPTS = 10;

    /** The newest records of a name among which a publisher looks for its own. */
    private static final int SEARCHED_RECORDS = 64;

    /**
     * The connection or will that publishes.
     *
     * @param since the session's record from which it has the right to do so
     * @param isCurrent confirms that right. A later offset alone does not refute it, because the sessions may have been restored
     */
    record Origin(String key, KeyVersion since, Supplier<CompletableFuture<Boolean>> isCurrent) {
        long session() {
            return UUID.nameUUIDFromBytes(Utils.utf8(since.topicId() + key)).getMostSignificantBits();
        }
    }

    /** @param since the offset of the record's origin, if that is the caller's session */
    private record Latest(KeyVersion version, Optional<Long> since) {}

    private record Change(TopicImage retained, SimpleRecord copy, Origin origin, long session, Optional<CommandId> id) {
        byte[] key() {
            return Utils.toArray(copy.key());
        }
    }

    /** A stored copy of a message. */
    @SuppressWarnings("ArrayRecordComponent") // nobody changes or compares it
    record Copy(TopicImage retained, byte[] key, long offset) {}

    /** The place of messages in their topic. */
    record Appended(TopicImage topic, int partition, long firstOffset, int count) {
        boolean has(long offset) {
            return firstOffset >= 0 && offset >= firstOffset && offset < firstOffset + count;
        }
    }

    private final Worker worker;

    RetainedStore(Worker worker) {
        this.worker = worker;
    }

    /** Retains the last of the records for each name, and adds the copies to a list. */
    CompletableFuture<Void> replace(
            TopicImage topic, List<SimpleRecord> records, Origin origin, Optional<CommandId> id, List<Copy> stored) {
        return CompletableFuture.allOf(changes(topic, records, origin, id)
                .map(change -> load(change).thenCompose(old -> replace(change, old, 1, stored)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private Stream<Change> changes(
            TopicImage topic, List<SimpleRecord> records, Origin origin, Optional<CommandId> id) {
        TopicImage retained = worker.topic(MqttTopicNames.retained(topic.name()));
        long session = origin.session();
        Map<ByteBuffer, SimpleRecord> last = new LinkedHashMap<>();
        records.forEach(record -> last.put(record.key(), record));
        return last.values().stream()
                .map(record -> new Change(retained, copyOf(record, topic, session, origin), origin, session, id));
    }

    /**
     * Retains messages again if a concurrent publisher has the later copy, but the earlier record. Never fails, because the messages are
     * stored, and their topic may lack a key index.
     */
    CompletableFuture<Void> settle(Appended appended, List<SimpleRecord> records, Origin origin, List<Copy> copies) {
        Map<ByteBuffer, Long> own = new HashMap<>();
        copies.forEach(copy -> own.put(ByteBuffer.wrap(copy.key), copy.offset));
        return Worker.attempt(() -> CompletableFuture.allOf(changes(appended.topic, records, origin, Optional.empty())
                        .map(change -> load(change).thenCompose(now -> {
                            long offset = now.version.offset();
                            return offset == KeyVersion.NO_RECORD || offset == own.getOrDefault(change.copy.key(), -1L)
                                    ? Worker.done()
                                    : replaceIfLast(change, now, appended);
                        }))
                        .toArray(CompletableFuture<?>[]::new)))
                .exceptionally(unsettled -> null);
    }

    /** A record that arrives after the second search has a publisher who will find this copy. */
    private CompletableFuture<Void> replaceIfLast(Change change, Latest other, Appended appended) {
        List<Copy> stored = new ArrayList<>(1);
        return isLast(change, appended)
                .thenCompose(last -> !last
                        ? Worker.done()
                        : replace(change, other, 1, stored)
                                .thenCompose(replaced -> isLast(change, appended))
                                .thenCompose(still ->
                                        still ? Worker.done() : undo(stored).thenRun(() -> {})));
    }

    /** Returns whether an append has the last record of a name that was published as retained. */
    private CompletableFuture<Boolean> isLast(Change change, Appended appended) {
        KeyQuery query = KeyQuery.latest(appended.topic.name(), List.of(change.key()))
                .inPartition(appended.partition)
                .withLimits(SEARCHED_RECORDS, Fetched.MAX_BYTES);
        return worker.inTurn(
                Principal.MQTT_NODE,
                () -> worker.keys(Access.NODE)
                        .read(query)
                        .thenApply(result -> result.page().records().stream()
                                .filter(record -> record.headers().stream()
                                        .anyMatch(header -> header.key().equals(MessageHeaders.RETAIN)))
                                .findFirst()
                                .filter(record -> appended.has(record.offset()))
                                .isPresent()));
    }

    private CompletableFuture<Void> replace(Change change, Latest old, int attempt, List<Copy> stored) {
        boolean superseded =
                old.since.filter(since -> since > change.origin.since.offset()).isPresent();
        return (superseded ? change.origin.isCurrent.get() : CompletableFuture.completedFuture(true))
                .thenCompose(current -> current ? append(change, old, attempt, stored) : Worker.done());
    }

    private CompletableFuture<Void> append(Change change, Latest old, int attempt, List<Copy> stored) {
        return send(change.retained, change.copy, old.version, change.id).thenCompose(result -> {
            boolean raced = result.error() == KeyCondition.CONFLICT || result.error() == KeyCondition.UNDECIDED;
            if (!raced || attempt == MAX_ATTEMPTS) {
                MessageStore.check(result);
                stored.add(new Copy(change.retained, change.key(), result.baseOffset()));
                return Worker.done();
            }
            // A concurrent message of another session may count as the later one, so many publishers do not queue up.
            return load(change)
                    .thenCompose(now -> now.since.isEmpty() && now.version.offset() > old.version.offset()
                            ? Worker.done()
                            : replace(change, now, attempt + 1, stored));
        });
    }

    private CompletableFuture<WriteResult> send(
            TopicImage retained, SimpleRecord record, KeyVersion expected, Optional<CommandId> id) {
        int partition = retained.keyPlacement().partitionOf(Utils.toArray(record.key()));
        return worker.messages.send(
                worker.sender(Access.NODE), Append.ofKey(retained, partition, record, expected), id);
    }

    /** Does nothing if a later record has replaced the expected one. */
    private CompletableFuture<Void> sendUnlessReplaced(TopicImage retained, SimpleRecord record, KeyVersion expected) {
        return send(retained, record, expected, Optional.empty()).thenAccept(result -> {
            if (result.error() != KeyCondition.CONFLICT) {
                MessageStore.check(result);
            }
        });
    }

    /** Restores the records that the copies of rejected messages have replaced. */
    CompletableFuture<?> undo(List<Copy> copies) {
        return Futures.all(copies.stream()
                .map(copy -> worker.inTurn(Principal.MQTT_NODE, () -> undo(copy)))
                .toList());
    }

    private CompletableFuture<Void> undo(Copy copy) {
        KeyQuery query =
                KeyQuery.latest(copy.retained.name(), List.of(copy.key)).withLimits(2, 3 * Fetched.MAX_BYTES);
        return worker.keys(Access.NODE).read(query).thenCompose(result -> {
            List<KeyRecord> newestFirst = result.page().records();
            if (newestFirst.isEmpty() || newestFirst.get(0).offset() != copy.offset) {
                return Worker.done();
            }
            SimpleRecord previous = newestFirst.size() == 1
                    ? tombstone(copy.key)
                    : recordOf(copy.key, newestFirst.get(1), newestFirst.get(1).headers().stream());
            return sendUnlessReplaced(
                    copy.retained, previous, result.page().version().orElseThrow());
        });
    }

    /** Moves a record to the retained messages of another topic, unless a newer one is already there. */
    CompletableFuture<Void> move(TopicImage from, byte[] key, KeyRecord record, TopicImage topic) {
        TopicImage to = worker.topic(MqttTopicNames.retained(topic.name()));
        SimpleRecord moved = recordOf(
                key,
                record,
                record.headers().stream()
                        .map(header -> header.key().equals(MessageHeaders.TOPIC_ID) ? idOf(topic) : header));
        KeyVersion listed =
                new KeyVersion(from.id(), from.keyPlacement().fingerprint(), record.offset(), record.timestampMs());
        return worker.latest
                .read(to.name(), key)
                .thenCompose(page -> page.records().stream()
                                .anyMatch(there -> there.timestampMs() >= record.timestampMs()
                                        && belongsTo(topic, there.headers()))
                        ? Worker.done()
                        : sendUnlessReplaced(to, moved, page.version().orElseThrow()))
                .thenCompose(copied -> sendUnlessReplaced(from, tombstone(key), listed));
    }

    /** Returns a deletion that belongs to no topic, unlike a client's, so that no move follows it. */
    private SimpleRecord tombstone(byte[] key) {
        return new SimpleRecord(worker.runtime.wallMs(), key, null);
    }

    private static SimpleRecord recordOf(byte[] key, KeyRecord record, Stream<Header> headers) {
        return new SimpleRecord(record.timestampMs(), key, record.value(), headers.toArray(Header[]::new));
    }

    private CompletableFuture<Latest> load(Change change) {
        return worker.latest.read(change.retained.name(), change.key()).thenApply(page -> latest(change, page));
    }

    private static Latest latest(Change change, KeyPage page) {
        return new Latest(
                page.version().orElseThrow(),
                page.records().stream()
                        .flatMap(record -> pairs(record.headers(), MessageHeaders.SESSION))
                        .filter(pair -> pair.getLong(0) == change.session)
                        .map(pair -> pair.getLong(Long.BYTES))
                        .findFirst());
    }

    private static SimpleRecord copyOf(SimpleRecord record, TopicImage topic, long session, Origin origin) {
        boolean deletes = !record.value().hasRemaining();
        List<Header> headers = new ArrayList<>(deletes ? List.of() : List.of(record.headers()));
        headers.add(idOf(topic));
        headers.add(pair(MessageHeaders.SESSION, session, origin.since.offset()));
        return new SimpleRecord(
                record.timestamp(), record.key(), deletes ? null : record.value(), headers.toArray(Header[]::new));
    }

    /** Returns whether a retained message was published to this incarnation of its topic. */
    static boolean belongsTo(TopicImage topic, List<Header> headers) {
        return pairs(headers, MessageHeaders.TOPIC_ID)
                .anyMatch(id -> MqttTopics.isSame(topic, new Uuid(id.getLong(0), id.getLong(Long.BYTES))));
    }

    private static Header idOf(TopicImage topic) {
        return pair(MessageHeaders.TOPIC_ID, topic.idMsb(), topic.idLsb());
    }

    private static Header pair(String name, long first, long second) {
        return new RecordHeader(
                name,
                ByteBuffer.allocate(PAIR_BYTES).putLong(first).putLong(second).array());
    }

    private static Stream<ByteBuffer> pairs(List<Header> headers, String name) {
        return headers.stream()
                .filter(header -> header.key().equals(name) && header.value() != null)
                .map(header -> ByteBuffer.wrap(header.value()))
                .filter(value -> value.remaining() == PAIR_BYTES);
    }
}
