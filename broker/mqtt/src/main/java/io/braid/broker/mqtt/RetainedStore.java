package io.braid.broker.mqtt;

import io.braid.broker.config.MqttTopicNames;
import io.braid.broker.writer.Append;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.records.CommandId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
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

    private record Change(
            TopicImage retained, SimpleRecord copy, Origin origin, long session, Optional<CommandId> id) {}

    private final Worker worker;

    RetainedStore(Worker worker) {
        this.worker = worker;
    }

    /** Retains the last of the records for each name. */
    CompletableFuture<Void> replace(
            TopicImage topic, List<SimpleRecord> records, Origin origin, Optional<CommandId> id) {
        TopicImage retained = worker.topic(MqttTopicNames.retained(topic.name()));
        long session = origin.session();
        Map<ByteBuffer, SimpleRecord> last = new LinkedHashMap<>();
        records.forEach(record -> last.put(record.key(), record));
        return CompletableFuture.allOf(last.values().stream()
                .map(record -> new Change(retained, copyOf(record, topic, session, origin), origin, session, id))
                .map(change -> load(change).thenCompose(latest -> replace(change, latest, 1)))
                .toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<Void> replace(Change change, Latest old, int attempt) {
        boolean superseded =
                old.since.filter(since -> since > change.origin.since.offset()).isPresent();
        return (superseded ? change.origin.isCurrent.get() : CompletableFuture.completedFuture(true))
                .thenCompose(current -> current ? append(change, old, attempt) : Worker.done());
    }

    private CompletableFuture<Void> append(Change change, Latest old, int attempt) {
        int partition = change.retained.keyPlacement().partitionOf(Utils.toArray(change.copy.key()));
        Append append = Append.ofKey(change.retained, partition, change.copy, old.version);
        return worker.messages
                .send(worker.sender(Access.NODE), append, change.id)
                .thenCompose(result -> {
                    boolean raced = result.error() == KeyCondition.CONFLICT || result.error() == KeyCondition.UNDECIDED;
                    if (!raced || attempt == MAX_ATTEMPTS) {
                        MessageStore.check(result);
                        return Worker.done();
                    }
                    // A concurrent message of another session may count as the later one, so many publishers do not
                    // queue up.
                    return load(change)
                            .thenCompose(now -> now.since.isEmpty() && now.version.offset() > old.version.offset()
                                    ? Worker.done()
                                    : replace(change, now, attempt + 1));
                });
    }

    private CompletableFuture<Latest> load(Change change) {
        KeyQuery query = KeyQuery.latest(change.retained.name(), List.of(Utils.toArray(change.copy.key())));
        return worker.inTurn(
                Principal.MQTT_NODE,
                () -> worker.keys(Access.NODE).read(query).thenApply(result -> latest(change, result.page())));
    }

    private static Latest latest(Change change, KeyPage page) {
        return new Latest(
                page.version()
                        .orElseThrow(() -> Reason.BUSY.because("the keys of " + change.retained.name()
                                + " have no version; set key.partitioner for that topic")),
                page.records().stream()
                        .flatMap(record -> pairs(record.headers(), MessageHeaders.SESSION))
                        .filter(pair -> pair.getLong(0) == change.session)
                        .map(pair -> pair.getLong(Long.BYTES))
                        .findFirst());
    }

    private static SimpleRecord copyOf(SimpleRecord record, TopicImage topic, long session, Origin origin) {
        boolean deletes = !record.value().hasRemaining();
        List<Header> headers = new ArrayList<>(deletes ? List.of() : List.of(record.headers()));
        headers.add(pair(MessageHeaders.TOPIC_ID, topic.idMsb(), topic.idLsb()));
        headers.add(pair(MessageHeaders.SESSION, session, origin.since.offset()));
        return new SimpleRecord(
                record.timestamp(), record.key(), deletes ? null : record.value(), headers.toArray(Header[]::new));
    }

    /** Returns whether a retained message was published to this incarnation of its topic. */
    static boolean belongsTo(TopicImage topic, List<Header> headers) {
        return pairs(headers, MessageHeaders.TOPIC_ID)
                .anyMatch(id -> MqttTopics.isSame(topic, new Uuid(id.getLong(0), id.getLong(Long.BYTES))));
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
