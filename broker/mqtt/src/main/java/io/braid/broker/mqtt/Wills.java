package io.braid.broker.mqtt;

import io.braid.broker.access.Caller;
import io.braid.broker.access.Identity;
import io.braid.broker.config.WillKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.handler.Futures;
import io.braid.broker.writer.Append;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.keys.KeyListPosition;
import io.braid.protocol.keys.KeyListQuery;
import io.braid.protocol.keys.KeyQuery;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Keeps the messages of wills beside the retained messages of their topics. A session has only the place of that record, so an erasure
 * of the name removes every copy, and cancels the will. Owned by its worker's loop.
 */
final class Wills {
    /** Exceeds the time from storing a will to claiming its session, and the differences between clocks. */
    private static final long UNCLAIMED_MS = 900_000;

    private final Worker worker;

    Wills(Worker worker) {
        this.worker = worker;
    }

    /** Returns the place of the stored message. Fails if the topic would reject its size, which the client could not learn later. */
    CompletableFuture<Source> store(long id, TopicImage topic, SimpleRecord message) {
        int bytes = DefaultRecordBatch.sizeInBytes(List.of(message));
        int limit = worker.settings(topic).maxMessageBytes();
        if (bytes > limit) {
            throw Reason.NOT_ACCEPTED.because("the will has " + bytes + " bytes, but max.message.bytes of topic "
                    + topic.name() + " is " + limit + "; shorten the will, or raise the limit");
        }
        byte[] key = WillKeys.of(id, Utils.toArray(message.key()));
        return append(
                worker.topic(MqttTopicNames.retained(topic.name())),
                new SimpleRecord(message.timestamp(), key, Utils.toArray(message.value()), message.headers()));
    }

    private CompletableFuture<Source> append(TopicImage retained, SimpleRecord record) {
        int partition = retained.keyPlacement().partitionOf(Utils.toArray(record.key()));
        return worker.messages
                .send(worker.sender(Access.NODE), Append.of(retained, partition, List.of(record)), Optional.empty())
                .thenApply(result -> {
                    MessageStore.check(result);
                    return new Source(
                            retained.name(), retained.id(), partition, result.baseOffset(), result.leaderEpoch());
                });
    }

    /** Publishes the will of an offline session at most once. Fails only if a retry can help. */
    CompletableFuture<Void> publish(SessionStore.Stored offline) {
        Will will = offline.state().orElseThrow().will().orElseThrow();
        var origin = new RetainedStore.Origin(
                offline.key(), offline.version(), () -> CompletableFuture.completedFuture(false));
        return load(will)
                .thenCompose(message -> publish(will, message, origin))
                .thenRun(worker.counters.wills::increment)
                .exceptionally(failure -> {
                    Rejection cause = Rejection.of(failure);
                    if (cause.isTemporary()) {
                        throw cause;
                    }
                    worker.counters.rejected.increment();
                    worker.server.warn("will of " + will.user(), cause);
                    return null;
                });
    }

    private CompletableFuture<SimpleRecord> load(Will will) {
        Rejection missing = Reason.NOT_ACCEPTED.because("the will's message was erased or deleted");
        return worker.topicOf(will.message())
                .map(retained -> worker.inTurn(
                        Principal.MQTT_NODE,
                        () -> worker.read(Access.NODE, retained, will.message(), 1)
                                .thenApply(page -> page.records().stream()
                                        .filter(record -> isOf(will, record))
                                        .findFirst()
                                        .map(this::messageOf)
                                        .orElseThrow(() -> missing))))
                .orElseGet(() -> CompletableFuture.failedFuture(missing));
    }

    private static boolean isOf(Will will, Record record) {
        byte[] key = Utils.toNullableArray(record.key());
        return WillKeys.isWill(key) && WillKeys.idOf(key) == will.id() && record.hasValue();
    }

    private SimpleRecord messageOf(Record record) {
        return new SimpleRecord(
                worker.runtime.wallMs(),
                WillKeys.nameOf(Utils.toArray(record.key())),
                Utils.toArray(record.value()),
                record.headers());
    }

    private CompletableFuture<Void> publish(Will will, SimpleRecord message, RetainedStore.Origin origin) {
        byte[] name = Utils.toArray(message.key());
        TopicImage topic = worker.messages.topicOf(Utils.utf8(name));
        InetAddress host = NetUtil.createInetAddressFromIpAddressString(NetUtil.bytesToIpAddress(will.host()));
        Caller caller = Access.ofUser(
                        Identity.permanent(new Principal(will.userType(), will.user())), new InetSocketAddress(host, 0))
                .authorize(worker.services.authorizer(), AclOperation.WRITE, topic);
        return worker.messages.store(
                worker.sender(caller),
                topic,
                MessageStore.partitionOf(topic, name, will.partition()),
                List.of(new MessageStore.Entry(message, will.retain())),
                Optional.of(MessageStore.id(will.id(), 0)),
                origin);
    }

    /** Deletes the messages that no session had during a complete listing, which started at a time. */
    CompletableFuture<?> deleteUnused(LongPredicate isUsed, long listedMs) {
        return Futures.all(worker.image().topicsWithPrefix(MqttTopicNames.retained("")).stream()
                .filter(TopicImage::isWritable)
                .map(retained -> deleteUnused(retained, Optional.empty(), isUsed, listedMs - UNCLAIMED_MS))
                .toList());
    }

    private CompletableFuture<Void> deleteUnused(
            TopicImage retained, Optional<KeyListPosition> after, LongPredicate isUsed, long beforeMs) {
        KeyListQuery query = new KeyListQuery(
                retained.name(), WillKeys.prefix(), after, KeyApis.MAX_LISTED_KEYS, false, KeyQuery.DEFAULT_MAX_BYTES);
        return worker.keys(Access.NODE)
                .list(query)
                .thenCompose(page -> Futures.all(page.keys().stream()
                                .filter(listed -> WillKeys.isWill(listed.key())
                                        && listed.latest().timestampMs() < beforeMs
                                        && !isUsed.test(WillKeys.idOf(listed.key())))
                                .map(listed ->
                                        append(retained, new SimpleRecord(worker.runtime.wallMs(), listed.key(), null)))
                                .toList())
                        .thenCompose(deleted -> page.next().isEmpty()
                                ? Worker.done()
                                : worker.pause(1)
                                        .thenCompose(paused -> deleteUnused(retained, page.next(), isUsed, beforeMs))));
    }
}
