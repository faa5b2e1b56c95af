package io.braid.broker.mqtt;

import io.braid.broker.config.TopicSettings;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.MqttTopicNames;
import io.braid.broker.config.value.SchemaValidation;
import io.braid.broker.data.Sender;
import io.braid.broker.data.WriteResult;
import io.braid.broker.writer.Append;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/** Appends messages, and maintains the retained ones. Owned by its worker's loop. */
final class MessageStore {
    private static final List<String> RESERVED = List.of("$SYS", "$share");

    /** Starts the names of the headers that a leader validates. */
    private static final String BROKER_HEADERS = "braid.";

    /** A record for a topic, and whether it is also retained. */
    record Entry(SimpleRecord record, boolean retain) {}

    final RetainedStore retained;
    private final Worker worker;

    MessageStore(Worker worker) {
        this.worker = worker;
        this.retained = new RetainedStore(worker);
    }

    TopicImage topicOf(String name) {
        if (name.startsWith("$") && RESERVED.contains(TopicFilter.levels(name)[0])) {
            throw Reason.INVALID_NAME.because("'" + name + "' is reserved; publish to a name outside $SYS and $share");
        }
        String topic = worker.server.routes.topicOf(name);
        if (topic.isEmpty()) {
            throw Reason.INVALID_NAME.because("no topic accepts '" + name + "'; see mqtt.routes");
        }
        return worker.topic(topic);
    }

    /** Returns the partition for a repeated append. It stays the same if the topic has gained others, unless a partitioner forbids that. */
    static int partitionOf(TopicImage topic, byte[] key, int first) {
        return topic.keyPlacement().hasHomes() || first >= topic.partitionCount()
                ? topic.keyPlacement().partitionOf(key)
                : first;
    }

    /** Returns an id for a pair of numbers. It ignores the content, whose timestamp differs in a repeated message. */
    static CommandId id(long first, long second) {
        return CommandId.of(CommandId.mix(CommandId.mix(first) + second), 1);
    }

    /**
     * Stores entries in one partition, in order. The sender must be authorized for the topic.
     *
     * @param id makes a repeated call do nothing. With several entries, it covers only the messages, so {@link #fence} must replace a repetition
     */
    CompletableFuture<Void> store(
            Sender from,
            TopicImage topic,
            int partition,
            List<Entry> entries,
            Optional<CommandId> id,
            RetainedStore.Origin origin) {
        List<SimpleRecord> records = new ArrayList<>(entries.size());
        boolean retains = false;
        for (Entry entry : entries) {
            records.add(entry.retain() ? withValidValue(entry.record(), topic) : entry.record());
            retains |= entry.retain();
        }
        Append append = Append.of(topic, partition, records);
        if (!retains) {
            return append(from, append, id);
        }
        boolean sharesId = id.isPresent() && entries.size() > 1;
        List<RetainedStore.Copy> copies = new ArrayList<>();
        // A subscription that starts between the two appends still receives the message if the retained copy is first.
        return rehearse(from, append)
                .thenCompose(valid -> retained.replace(
                        topic,
                        retainedOf(entries),
                        origin,
                        sharesId ? Optional.empty() : id.map(CommandId::next),
                        copies))
                .thenCompose(replaced -> send(from, append, id))
                .thenApply(result -> {
                    check(result);
                    return new RetainedStore.Appended(topic, partition, result.baseOffset(), records.size());
                })
                .exceptionallyCompose(
                        failure -> (Rejection.of(failure).isTemporary() ? Worker.done() : retained.undo(copies))
                                .thenCompose(undone -> CompletableFuture.failedFuture(failure)))
                .thenCompose(appended -> retained.settle(appended, retainedOf(entries), origin, copies));
    }

    /** Fails if the topic rejects the content of a will. Any other obstacle may have ended when the will is due. */
    CompletableFuture<Void> checkWill(Sender from, TopicImage topic, Entry will) {
        List<SimpleRecord> records = List.of(will.retain() ? withValidValue(will.record(), topic) : will.record());
        int partition =
                topic.keyPlacement().partitionOf(Utils.toArray(will.record().key()));
        return rehearse(from, Append.of(topic, partition, records)).exceptionally(failure -> {
            Rejection cause = Rejection.of(failure);
            if (cause.reason == Reason.INVALID_PAYLOAD) {
                throw Reason.INVALID_PAYLOAD.because(
                        "topic " + topic.name() + " would reject the will: " + cause.getMessage());
            }
            return null;
        });
    }

    /** Returns whether a partition has an append with an id. If it has none, it rejects that append from now on. */
    CompletableFuture<Boolean> fence(Sender from, TopicImage topic, int partition, CommandId id) {
        Append empty = Append.of(topic, partition, List.of(new SimpleRecord(0, new byte[0])));
        return send(from, empty, Optional.of(id.asVoid())).thenApply(result -> {
            if (result.error() != CommandId.REUSED) {
                check(result);
            }
            return result.error() == CommandId.REUSED;
        });
    }

    /** No schema accepts the empty payload that deletes a retained message, but every schema accepts a tombstone. */
    private SimpleRecord withValidValue(SimpleRecord record, TopicImage topic) {
        return record.value().hasRemaining()
                        || worker.settings(topic).valueSchema().validation() == SchemaValidation.NONE
                ? record
                : new SimpleRecord(record.timestamp(), record.key(), null, record.headers());
    }

    private CompletableFuture<Void> rehearse(Sender from, Append append) {
        if (!mayReject(append.topic(), append.records())) {
            return Worker.done();
        }
        return send(from, append.rehearsal(), Optional.empty()).thenAccept(result -> {
            if (result.stream().isPresent() || result.endOffset().isEmpty()) {
                check(result);
            }
        });
    }

    private boolean mayReject(TopicImage topic, List<SimpleRecord> records) {
        TopicSettings settings = worker.settings(topic);
        return !topic.isWritable()
                || StreamSettings.isStream(topic)
                || worker.services
                        .storage()
                        .writeBlock(worker.image(), topic.name())
                        .isPresent()
                || settings.keySchema().validation() != SchemaValidation.NONE
                || settings.valueSchema().validation() != SchemaValidation.NONE
                || DefaultRecordBatch.sizeInBytes(records) > settings.maxMessageBytes()
                || records.stream()
                        .flatMap(record -> Stream.of(record.headers()))
                        .anyMatch(header -> header.key().startsWith(BROKER_HEADERS));
    }

    private static List<SimpleRecord> retainedOf(List<Entry> entries) {
        return entries.stream().filter(Entry::retain).map(Entry::record).toList();
    }

    private CompletableFuture<Void> append(Sender from, Append append, Optional<CommandId> id) {
        return send(from, append, id).thenAccept(MessageStore::check);
    }

    CompletableFuture<WriteResult> send(Sender from, Append append, Optional<CommandId> id) {
        SharedWriter writer = worker.services.writer();
        return id.isPresent() ? writer.appendOnce(from, append, id.get()) : writer.append(from, append);
    }

    static void check(WriteResult result) {
        if (result.error() != Errors.NONE) {
            throw Rejection.of(result.error(), result.message());
        } else if (result.stream().isPresent()) {
            throw Reason.NOT_ACCEPTED.because("the topic is a stream that is closed or has expired");
        }
    }

    /** Fails if a device may not add a retained message with this name. */
    CompletableFuture<Void> checkRetainedLimit(Access device, TopicImage topic, String name) {
        Optional<String> prefix = device.prefixAround(name);
        if (prefix.isEmpty()) {
            return Worker.done();
        }
        String copies = MqttTopicNames.retained(topic.name());
        int limit = worker.server.values.get(MqttKeys.DEVICE_MAX_RETAINED);
        return worker.inTurn(
                        device,
                        () -> worker.latest
                                .read(copies, Utils.utf8(name))
                                .thenCompose(
                                        found -> found.records().stream().anyMatch(record -> record.value() != null)
                                                ? CompletableFuture.completedFuture(false)
                                                : worker.hasKeys(copies, prefix.get(), limit)))
                .thenAccept(full -> {
                    if (full) {
                        throw Reason.QUOTA_EXCEEDED.because(device.owner() + " has " + limit
                                + " retained messages; delete some, or raise " + MqttKeys.DEVICE_MAX_RETAINED);
                    }
                });
    }
}
