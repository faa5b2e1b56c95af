package io.braid.broker.http.durable;

import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.RecordSource;
import io.braid.broker.reader.Page;
import io.braid.broker.reader.SharedReader;
import io.braid.broker.reader.Subscription;
import io.braid.broker.writer.StreamStore;
import io.braid.image.StreamSettings;
import io.braid.image.TopicImage;
import io.braid.protocol.cursor.Position;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;

/** Reads the chunks of one stream for one request. Owned by the request's event loop. */
final class StreamSource {
    /** The memory that a request reserves on admission covers smaller chunks and events. */
    static final int SMALL_BYTES = 2 << 10;

    private static final int CHUNK_BYTES = 1 << 20;
    private static final long MIN_WAIT_MS = 100;
    private static final long OPEN = Long.MAX_VALUE;

    private final Call call;
    private final StreamStore store;
    private final SharedReader reader;
    private final TopicImage topic;
    private final StreamSettings settings;
    private final StreamFormat format;
    private long finalOffset = OPEN;

    StreamSource(Call call, StreamStore store, SharedReader reader, TopicImage topic) {
        this.call = call;
        this.store = store;
        this.reader = reader;
        this.topic = topic;
        this.settings = StreamSettings.of(topic);
        this.format = StreamFormat.of(settings.contentType());
    }

    StreamSettings settings() {
        return settings;
    }

    StreamFormat format() {
        return format;
    }

    /**
     * Reads existing data. The batch that closes a stream says so, which saves most reads a second request. A reader
     * that receives no data may be past that batch, and requests the status.
     */
    CompletableFuture<Chunk> first(ReadRequest request) {
        boolean resumes = request.offset().isPresent();
        return start(request).thenCompose(from -> {
            if (request.fromEnd() || request.mode() != ReadRequest.Mode.CATCH_UP || settings.expires()) {
                return touch().thenCompose(end -> request.fromEnd() || from.equals(end)
                        ? CompletableFuture.completedFuture(chunk(Chunk.NO_DATA, end, true, false))
                        : read(from).thenApply(page -> chunk(page, resumes)));
            }
            return read(from)
                    .thenCompose(page -> page.records().isEmpty()
                            ? touch().thenApply(end -> chunk(page, resumes))
                            : CompletableFuture.completedFuture(chunk(page, resumes)));
        });
    }

    private CompletableFuture<Position> start(ReadRequest request) {
        StreamOffset given = request.offset().orElseGet(() -> new StreamOffset(Position.at(0), topic.id()));
        if (given.topicId().equals(topic.id())) {
            return CompletableFuture.completedFuture(given.position());
        }
        if (!given.topicId().equals(topic.sourceId()) || given.topicId().equals(Uuid.ZERO_UUID)) {
            throw gone("TOPIC_RECREATED", "the offset belongs to another stream, or to a deleted one with this path");
        }
        return new RecordSource(call.client(), topic)
                .copiedEnds(List.of(0))
                .thenApplyAsync(
                        copied -> {
                            if (given.offset() > copied.get(0)) {
                                throw outOfRange("the offset follows data that was not copied to this cluster");
                            }
                            return Position.at(given.offset());
                        },
                        call.client().eventLoop());
    }

    private CompletableFuture<Page> read(Position from) {
        return reader.read(call.caller(), call.client().eventLoop(), topic, 0, from, CHUNK_BYTES);
    }

    /** Follows the stream after a chunk that this request has just read. */
    Subscription subscribe(Chunk first) {
        Subscription subscription = reader.subscribe(
                call.caller(),
                call.client().eventLoop(),
                topic,
                Map.of(0, first.next().position()),
                Optional.empty());
        if (first.upToDate()) {
            subscription.startAtEnd();
        }
        return subscription;
    }

    /** Restarts the time to live, records a closure, and returns the end offset. */
    private CompletableFuture<Position> touch() {
        return store.describe(call.client().sender(), topic.name(), true).thenApply(result -> {
            if (!StreamResponses.found(result, topic.name()).topic().id().equals(topic.id())) {
                throw StreamResponses.missing(topic.name());
            }
            if (result.status().closed()) {
                finalOffset = result.status().endOffset();
            }
            return new Position(result.status().endOffset(), result.epoch());
        });
    }

    /** Keeps the stream alive for a live reader. Fails if it has expired, or if its topic has new partitions. */
    CompletableFuture<?> renew() {
        return settings.expires() ? touch() : store.find(call.client().sender(), topic.name());
    }

    /** Shortens a wait, so that the reader returns before the time to live ends. */
    long limitWaitMs(long wantedMs) {
        long halfTtlMs = TimeUnit.SECONDS.toMillis(settings.ttlSeconds().orElse(Long.MAX_VALUE)) / 2;
        return Math.min(wantedMs, Math.max(MIN_WAIT_MS, halfTtlMs));
    }

    /**
     * Converts a page, or throws an {@link HttpError} if the reader would miss data.
     *
     * @param resumes false if the reader starts at the oldest retained data
     */
    Chunk chunk(Page page, boolean resumes) {
        call.client().onRead(page::sizeInBytes);
        if (page.closedAt() >= 0) {
            finalOffset = page.closedAt();
        }
        if (page.truncated()) {
            throw outOfRange(
                    "the offset is beyond the end of the stream, or follows data that an unclean election or a restore has removed");
        }
        if (resumes && page.overtaken() && page.requested() < finalOffset) {
            throw outOfRange("the data at the offset was deleted");
        }
        if (!page.oversized().isEmpty() && page.records().isEmpty()) {
            throw HttpError.of(
                    Errors.MESSAGE_TOO_LARGE,
                    "the batch at offset " + page.oversized().get(0).offset() + " of topic " + topic.name()
                            + " is too large for HTTP; read it with a Kafka consumer");
        }
        byte[] body = page.encoded(
                format,
                shared ->
                        format.join(shared.records().stream().map(Record::value).toList(), this::reserve));
        reserve(body.length); // another reader may have encoded the page
        boolean partial = page.lacksRecords() || page.passesLoss() || (!resumes && page.overtaken());
        return page.oversized().isEmpty()
                ? chunk(body, page.nextPosition(), page.atEnd(), partial)
                : chunk(body, page.positionAt(page.oversized().get(0).offset()), false, partial);
    }

    private void reserve(int bytes) {
        if (bytes > SMALL_BYTES) {
            call.memory().growTo(bytes);
        }
    }

    private Chunk chunk(byte[] body, Position next, boolean atEnd, boolean partial) {
        boolean closed = next.offset() >= finalOffset;
        return new Chunk(
                body,
                new StreamOffset(new Position(Math.min(next.offset(), finalOffset), next.epoch()), topic.id()),
                closed || atEnd,
                closed,
                partial);
    }

    private static HttpError outOfRange(String problem) {
        return gone(Errors.OFFSET_OUT_OF_RANGE.name(), problem);
    }

    private static HttpError gone(String code, String problem) {
        return new HttpError(HttpResponseStatus.GONE, code, problem + "; read again from offset=-1");
    }
}
