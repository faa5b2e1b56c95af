package io.braid.broker.http.record.write;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.data.WriteResult;
import io.braid.broker.handler.Futures;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Client;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.broker.http.record.read.TopicTag;
import io.braid.broker.writer.Append;
import io.braid.broker.writer.SharedWriter;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.JsonBody;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamChange;
import io.braid.protocol.stream.StreamStatus;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * Produces the records of one request in order, and waits until all in-sync replicas have them. Used by one thread at a
 * time.
 */
public final class RecordWriting implements KeyAppend.Writing {

    /** The response for more records is built on an HTTP thread. */
    private static final int MAX_RECORDS_ON_LOOP = 256;

    private final Origin origin;
    private final Client client;
    private final TopicImage topic;
    private final TopicTag tag; // null for an append to a key, whose ETag is the key's version
    private Optional<Position> expectedEnd = Optional.empty();
    private Optional<Position> actualEnd = Optional.empty();
    private int leaderEpoch = Position.NO_EPOCH;
    /** At most half of the default and of the topic's batch size limit, because the sizes of records are estimates. */
    private int maxChunkBytes = 512 << 10;

    private Optional<KeyVersion> expectedVersion = Optional.empty();
    /** Whether the key was required to be absent, although deleted records may have had it. */
    private boolean mayHaveExisted;

    private final List<Written> records = new ArrayList<>();

    /** The sender of a request, and the writer that serves it. */
    public record Origin(Client client, SharedWriter writer, Optional<NamedProducer> producer) {
        public static Origin of(Call call, SharedWriter writer) {
            return new Origin(call.client(), writer, ProducerHeaders.parse(call.request()::header));
        }
    }

    /** A record and its outcome: an offset, an error, or that an earlier request has stored it. */
    private static final class Written implements JsonBody {
        final NewRecord given;
        int partition;
        long offset = -1;
        long timestampMs;
        boolean duplicate;
        Optional<HttpError> error = Optional.empty();

        Written(int partition, NewRecord given) {
            this.partition = partition;
            this.given = given;
            this.timestampMs = given.record().timestamp();
        }

        @Override
        public void writeTo(JsonGenerator out) throws IOException {
            out.writeStartObject();
            out.writeNumberField("partition", partition);
            if (offset >= 0) {
                out.writeNumberField("offset", offset);
                out.writeNumberField("timestamp", timestampMs);
            } else if (duplicate) {
                out.writeBooleanField("duplicate", true);
            } else {
                out.writeStringField("error", error.map(HttpError::code).orElse(Errors.OPERATION_NOT_ATTEMPTED.name()));
            }
            out.writeEndObject();
        }
    }

    private RecordWriting(Origin origin, TopicImage topic, TopicTag tag) {
        this.origin = origin;
        this.client = origin.client();
        this.topic = topic;
        this.tag = tag;
    }

    public static RecordWriting of(Origin origin, TopicImage topic, TopicTag tag, List<NewRecord> records) {
        RecordWriting writing = new RecordWriting(origin, topic, tag);
        // A retry must reach the same partition.
        int withoutKey = origin.producer()
                .map(producer -> Math.floorMod(producer.id(), topic.partitionCount()))
                .orElseGet(() -> origin.client().runtime().fastRandom().nextInt(topic.partitionCount()));
        KeyPlacement placement = topic.keyPlacement();
        for (NewRecord record : records) {
            record.partition().ifPresent(partition -> Cluster.checkPartition(partition, topic));
            writing.records.add(new Written(record.partitionIn(placement, withoutKey), record));
        }
        return writing;
    }

    /** Splits the write into batches that the topic accepts. Rejects an oversized record, because the leaders would still store the others. */
    public void fitBatchesTo(int maxMessageBytes) {
        maxChunkBytes = Math.min(maxChunkBytes, maxMessageBytes / 2);
        for (int i = 0; i < records.size(); i++) {
            int bytes =
                    DefaultRecordBatch.sizeInBytes(List.of(records.get(i).given.record()));
            if (bytes > maxMessageBytes) {
                throw HttpError.of(
                        Errors.MESSAGE_TOO_LARGE,
                        "record " + i + " of the request needs " + bytes + " bytes, which exceeds max.message.bytes="
                                + maxMessageBytes + " of " + topic.name() + "; remove the record or raise that limit");
            }
        }
    }

    /** Returns a write of the same records that requires an end offset, and a leader epoch if the position has one. */
    RecordWriting onlyAt(Position end) {
        RecordWriting writing = new RecordWriting(origin, topic, tag);
        writing.expectedEnd = Optional.of(end);
        records.forEach(one -> writing.records.add(new Written(one.partition, one.given)));
        return writing;
    }

    /** Returns the partition of a conditional write. */
    public int onlyPartition() {
        if (!isOnePartition()) {
            throw HttpError.invalid(
                    "a precondition applies to the end of one partition: give all records the same partition or key");
        }
        return records.get(0).partition;
    }

    /** Returns the end offset and the leader's epoch if they conflicted with {@link #onlyAt}. */
    Optional<Position> actualEnd() {
        return actualEnd;
    }

    /** Prepares an atomic write of records with one key. If {@code onlyAt} is present, the key must be at that version. */
    public static RecordWriting ofKey(
            Origin origin, TopicImage topic, List<NewRecord> records, Optional<KeyVersion> onlyAt) {
        RecordWriting writing = of(origin, topic, null, records);
        writing.expectedVersion = onlyAt;
        if (!writing.isOnePartition()) {
            throw HttpError.invalid("the records of a key name different partitions; omit partition");
        }
        return writing;
    }

    @Override
    public CompletableFuture<Response> write() {
        return origin.producer()
                .map(producer -> earlierAttempt())
                .filter(EarlierAttempt::mayBeElsewhere)
                .map(earlier -> earlier.find().thenCompose(found -> {
                    found.ifPresent(this::resume);
                    return writeFrom(0);
                }))
                .orElseGet(() -> writeFrom(0))
                .thenApply(done -> toResponse());
    }

    @Override
    public CompletableFuture<Response> unlessStored(CompletableFuture<Response> conditional) {
        return origin.producer().isEmpty()
                ? conditional
                : conditional.exceptionallyComposeAsync(
                        failure -> {
                            HttpError error = HttpError.unwrap(failure);
                            if (!error.status().equals(HttpResponseStatus.PRECONDITION_FAILED)) {
                                throw error;
                            }
                            return earlierAttempt().find().thenApply(found -> {
                                resume(found.orElseThrow(() -> error));
                                return toResponse();
                            });
                        },
                        client.executor());
    }

    private EarlierAttempt earlierAttempt() {
        return new EarlierAttempt(
                origin, topic, records.stream().map(one -> one.given).toList());
    }

    /** Adopts the partitions of an earlier attempt, so that a further retry finds all records in one layout. */
    private void resume(EarlierAttempt.Found found) {
        for (int i = 0; i < records.size(); i++) {
            records.get(i).partition = found.partitions()[i];
            records.get(i).duplicate = found.isStored(i);
        }
    }

    /** Sends the records in sequential chunks to preserve their order, and stops at the first error. */
    private CompletableFuture<Void> writeFrom(int first) {
        if (first == records.size()) {
            return CompletableFuture.completedFuture(null);
        }
        int end = first;
        int bytes = 0;
        Map<Integer, List<Written>> byPartition = new TreeMap<>();
        while (end < records.size()) {
            Written next = records.get(end);
            boolean atomic = origin.producer().isPresent() || expectedEnd.isPresent() || tag == null;
            if (end > first && !atomic && bytes + next.given.sizeBytes() > maxChunkBytes) {
                break;
            }
            bytes += next.given.sizeBytes();
            if (!next.duplicate) {
                byPartition
                        .computeIfAbsent(next.partition, id -> new ArrayList<>())
                        .add(next);
            }
            end++;
        }
        List<Written> chunk = records.subList(first, end);

        int nextIndex = end;
        CompletableFuture<?> written = byPartition.size() == 1
                ? append(byPartition.values().iterator().next())
                : Futures.all(byPartition.values().stream().map(this::append).toList());
        return written.thenComposeAsync(
                done -> nextIndex < records.size() && chunk.stream().allMatch(one -> one.offset >= 0)
                        ? writeFrom(nextIndex)
                        : CompletableFuture.completedFuture(null),
                records.size() <= MAX_RECORDS_ON_LOOP ? Runnable::run : client.executor());
    }

    private CompletableFuture<Void> append(List<Written> batch) {
        List<SimpleRecord> given = new ArrayList<>(batch.size());
        batch.forEach(one -> given.add(one.given.record()));
        StreamChange change = origin.producer()
                .map(producer -> StreamChange.of(producer, null, false).with(StreamChange.SPARSE))
                .orElse(StreamChange.NONE);
        OptionalLong end = expectedEnd.map(at -> OptionalLong.of(at.offset())).orElse(OptionalLong.empty());
        int epoch = expectedEnd.map(Position::epoch).orElse(Position.NO_EPOCH);
        Append append =
                new Append(topic, batch.get(0).partition, given, change, end, epoch, expectedVersion, List.of());
        return origin.writer()
                .appendWhenUnlocked(client.sender(), append)
                .thenAccept(response -> settle(batch, response))
                .exceptionally(failure -> {
                    if (!(Errors.maybeUnwrapException(failure) instanceof ApiException cause)) {
                        throw new CompletionException(failure);
                    }
                    // The response must still list the other batches, or the client's retry would duplicate them.
                    Optional<HttpError> error =
                            Optional.of(HttpError.of(Errors.forException(cause), cause.getMessage()));
                    batch.forEach(one -> one.error = error);
                    return null;
                });
    }

    /** Returns empty for a duplicate. */
    static Optional<HttpError> errorOf(TopicImage topic, StreamStatus status) {
        return Optional.ofNullable(
                switch (status.outcome()) {
                    case DUPLICATE -> null;
                    case UNKNOWN_PRODUCER ->
                        ProducerHeaders.unknownProducer(HttpResponseStatus.CONFLICT, status.producerEpoch());
                    case NOT_FOUND -> Cluster.missing(topic.name());
                    case CLOSED ->
                        new HttpError(
                                HttpResponseStatus.CONFLICT,
                                "STREAM_CLOSED",
                                "stream " + topic.name() + " is closed; write to another topic");
                    default ->
                        new HttpError(
                                HttpResponseStatus.CONFLICT,
                                status.outcome().name(),
                                "this producer has already written with Producer-Epoch " + status.producerEpoch()
                                        + " and Producer-Seq " + status.producerSequence()
                                        + "; send one request at a time, and raise the epoch after a restart");
                });
    }

    private void settle(List<Written> batch, WriteResult response) {
        Optional<StreamStatus> notStored = response.stream();
        if (notStored.isPresent()) {
            Optional<HttpError> reason = errorOf(topic, notStored.get());
            batch.forEach(one -> {
                one.error = reason;
                one.duplicate = reason.isEmpty();
            });
            return;
        }
        leaderEpoch = response.leaderEpoch();
        Optional<HttpError> error = errorOf(batch, response);
        mayHaveExisted = error.isEmpty()
                && response.logStartOffset() > 0
                && expectedVersion
                        .filter(version -> version.offset() == KeyVersion.NO_RECORD)
                        .isPresent();
        for (int i = 0; i < batch.size(); i++) {
            Written one = batch.get(i);
            one.error = error;
            if (error.isEmpty()) {
                one.offset = response.baseOffset() + i;
                one.timestampMs = response.logAppendTimeMs() < 0 ? one.timestampMs : response.logAppendTimeMs();
            }
        }
    }

    private Optional<HttpError> errorOf(List<Written> batch, WriteResult response) {
        Errors error = response.error();
        OptionalLong end = response.endOffset();
        if (end.isPresent()) {
            actualEnd = Optional.of(new Position(end.getAsLong(), leaderEpoch));
            return Optional.of(HttpError.preconditionFailed(response.message()));
        }
        if (error == KeyCondition.CONFLICT && expectedVersion.isPresent()) {
            byte[] key = Utils.toArray(batch.get(0).given.record().key());
            return Optional.of(KeyAppend.conflict(key, expectedVersion.get(), response.version()));
        }
        if (error == KeyCondition.UNDECIDED && expectedVersion.isPresent()) { // the message names the partition
            return Optional.of(HttpError.of(error, response.message()));
        }
        if (error == Errors.NONE) {
            return Optional.empty();
        }
        String reason = Objects.requireNonNullElse(response.message(), error.message()) + firstInvalid(batch, response);
        return Optional.of(
                HttpError.of(error, "partition " + batch.get(0).partition + " of " + topic.name() + ": " + reason));
    }

    /** Translates a position in the batch, because a request can be split into several batches. */
    private String firstInvalid(List<Written> batch, WriteResult response) {
        return response.badRecord() < 0 || batch.size() == records.size()
                ? ""
                : " (record " + records.indexOf(batch.get(response.badRecord())) + " of the request)";
    }

    private boolean isOnePartition() {
        for (Written one : records) {
            if (one.partition != records.get(0).partition) {
                return false;
            }
        }
        return true;
    }

    private Response toResponse() {
        Optional<HttpError> rejection = Optional.empty();
        boolean nothingWritten = true;
        for (Written one : records) {
            rejection = rejection.isPresent() ? rejection : one.error;
            nothingWritten &= one.offset < 0 && !one.duplicate;
        }
        if (rejection.isPresent() && nothingWritten) {
            throw rejection.get();
        }
        Response response = Response.json(
                rejection.map(HttpError::status).orElse(HttpResponseStatus.OK),
                Fields.of("error", rejection.map(HttpError::fields))
                        .with("records", records)
                        .withIf(mayHaveExisted, "partial", true));
        Optional<String> etag =
                rejection.isEmpty() && isOnePartition() && !records.get(0).duplicate ? etag() : Optional.empty();
        return etag.map(value -> response.with("etag", value)).orElse(response);
    }

    /** Unless a key is only in its home, only a read or a conditional append can establish its version. */
    private Optional<String> etag() {
        long last = records.get(records.size() - 1).offset;
        if (tag != null) {
            return Optional.of(TopicTag.quote(tag.text(records.get(0).partition, new Position(last + 1, leaderEpoch))));
        }
        KeyPlacement placement = topic.keyPlacement();
        long lastMs = records.get(records.size() - 1).timestampMs;
        return expectedVersion
                .map(version -> version.withRecord(last, lastMs))
                .or(() -> placement.isHomeComplete()
                        ? Optional.of(new KeyVersion(topic.id(), placement.fingerprint(), last, lastMs))
                        : Optional.empty())
                .map(KeyAppend::etag);
    }
}
