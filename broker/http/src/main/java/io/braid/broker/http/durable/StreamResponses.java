package io.braid.broker.http.durable;

import static io.netty.handler.codec.http.HttpResponseStatus.CONFLICT;
import static io.netty.handler.codec.http.HttpResponseStatus.CREATED;
import static io.netty.handler.codec.http.HttpResponseStatus.FORBIDDEN;
import static io.netty.handler.codec.http.HttpResponseStatus.NO_CONTENT;
import static io.netty.handler.codec.http.HttpResponseStatus.OK;

import io.braid.broker.http.Request;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.broker.writer.StreamResult;
import io.braid.image.StreamSettings;
import io.braid.protocol.cursor.Position;
import io.braid.protocol.stream.NamedProducer;
import io.braid.protocol.stream.StreamStatus;
import io.braid.protocol.stream.StreamStatus.Outcome;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.Errors;

/** Translates the results of the stream store to the protocol's statuses and headers. Stateless. */
final class StreamResponses {
    private static final Pattern HOST = Pattern.compile("[\\w.:\\[\\]-]{1,261}");

    private StreamResponses() {}

    /** Returns the result for an existing stream, and otherwise throws 404. */
    static StreamResult found(StreamResult result, String topic) {
        if (result.outcome() == Outcome.NOT_FOUND) {
            throw missing(topic);
        }
        return result;
    }

    static HttpError missing(String topic) {
        return HttpError.of(
                Errors.UNKNOWN_TOPIC_OR_PARTITION,
                "the stream (topic " + topic + ") does not exist or has expired; create it with PUT");
    }

    static Response described(StreamResult result) {
        return Response.of(OK, metadata(result), Chunk.NO_DATA);
    }

    static Response created(StreamResult result, Request request) {
        boolean encrypted = request.peer().encrypted()
                || request.header("x-forwarded-proto").orElse("").equals("https");
        String origin = request.header("host")
                .filter(HOST.asMatchPredicate())
                .map(host -> (encrypted ? "https://" : "http://") + host)
                .orElse("");
        Map<String, String> headers = metadata(result);
        if (request.path().chars().allMatch(c -> c > ' ' && c <= '~')) {
            headers.put("location", origin + request.prefix() + request.path());
        }
        return Response.of(CREATED, headers, Chunk.NO_DATA);
    }

    /** Responds to a PUT that found the stream, which succeeds only if it requests the stream's current properties. */
    static Response existing(StreamResult result, String type, StreamHeaders wanted) {
        StreamSettings settings = StreamSettings.of(result.topic());
        requireSame(settings.accepts(type), "Content-Type", result);
        requireSame(settings.ttlSeconds().equals(wanted.ttlSeconds()), "Stream-TTL", result);
        requireSame(result.status().expiresAtMs() == wanted.expiresAtMs().orElse(-1), "Stream-Expires-At", result);
        requireSame(result.status().closed() == wanted.closes(), "Stream-Closed", result);
        return described(result);
    }

    private static void requireSame(boolean same, String header, StreamResult result) {
        if (!same) {
            String actual = metadata(result).get(header.toLowerCase(Locale.ROOT));
            throw HttpError.of(
                    Errors.TOPIC_ALREADY_EXISTS,
                    "the stream already exists "
                            + (actual == null ? "without " + header : "with " + header + ": " + actual)
                            + "; send the same headers or use another path");
        }
    }

    static Response appended(StreamResult result, Optional<NamedProducer> producer, boolean withData) {
        StreamStatus status = result.status();
        Map<String, String> headers = position(result);
        if (status.outcome() != Outcome.ACCEPTED && status.outcome() != Outcome.DUPLICATE) {
            HttpError error = rejection(result, producer);
            headers.forEach(error::with);
            throw error;
        }
        if (producer.isPresent()) {
            headers.put("producer-epoch", Long.toString(status.producerEpoch()));
            headers.put("producer-seq", Long.toString(status.producerSequence()));
        }
        boolean newForProducer = producer.isPresent() && withData && status.outcome() == Outcome.ACCEPTED;
        return Response.of(newForProducer ? OK : NO_CONTENT, headers, Chunk.NO_DATA);
    }

    private static HttpError rejection(StreamResult result, Optional<NamedProducer> producer) {
        long epoch = result.status().producerEpoch();
        long expected = result.status().producerSequence() + 1;
        long received = producer.map(NamedProducer::sequence).orElse(-1L);
        return switch (result.outcome()) {
            case CLOSED -> new HttpError(CONFLICT, "STREAM_CLOSED", "the stream is closed; append to a new stream");
            case WRONG_CONTENT_TYPE ->
                new HttpError(
                        CONFLICT,
                        "WRONG_CONTENT_TYPE",
                        "the Content-Type differs from the stream's; use "
                                + StreamSettings.of(result.topic()).contentType());
            case STALE_STREAM_SEQ ->
                new HttpError(
                        CONFLICT,
                        "STALE_STREAM_SEQ",
                        "Stream-Seq does not sort after the stream's last value; pad numbers to a fixed width");
            case STALE_EPOCH ->
                new HttpError(
                                FORBIDDEN,
                                Errors.PRODUCER_FENCED.name(),
                                "a producer with the same Producer-Id has the later epoch " + epoch)
                        .with("producer-epoch", Long.toString(epoch));
            case UNKNOWN_PRODUCER ->
                producer.isPresent()
                        ? ProducerHeaders.unknownProducer(FORBIDDEN, epoch)
                        : new HttpError(
                                        CONFLICT,
                                        "UNKNOWN_STREAM_SEQ",
                                        "the stream's last Stream-Seq was lost with the checkpoints of its log; if your data is"
                                                + " not stored yet, send it with a Producer-Id and a Producer-Epoch above "
                                                + epoch)
                                .with("producer-epoch", Long.toString(epoch));
            case EPOCH_NOT_AT_ZERO ->
                HttpError.invalid("a new Producer-Epoch must start with Producer-Seq 0, not " + received);
            case SEQUENCE_GAP ->
                new HttpError(
                                CONFLICT,
                                Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.name(),
                                "Producer-Seq " + received + " leaves a gap; send " + expected + " first")
                        .with("producer-expected-seq", Long.toString(expected))
                        .with("producer-received-seq", Long.toString(received));
            default -> throw new IllegalStateException("unexpected outcome of an append: " + result.outcome());
        };
    }

    /** Adds the stream's content type, and a policy under which a browser runs no stored HTML or SVG as this origin. */
    static void putContentType(Map<String, String> headers, StreamSettings settings) {
        String type = settings.contentType(); // a topic config, which any string can replace
        headers.put("content-type", StreamHeaders.isMediaType(type) ? type : StreamSettings.DEFAULT_CONTENT_TYPE);
        headers.put("content-security-policy", "sandbox; default-src 'none'");
    }

    static Map<String, String> position(StreamOffset next, boolean closed) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("stream-next-offset", next.toString());
        if (closed) {
            headers.put("stream-closed", "true");
        }
        return headers;
    }

    private static Map<String, String> position(StreamResult result) {
        return position(
                new StreamOffset(
                        new Position(result.status().endOffset(), result.epoch()),
                        result.topic().id()),
                result.status().closed());
    }

    private static Map<String, String> metadata(StreamResult result) {
        StreamSettings settings = StreamSettings.of(result.topic());
        Map<String, String> headers = position(result);
        putContentType(headers, settings);
        headers.put("cache-control", "no-store");
        settings.ttlSeconds().ifPresent(seconds -> headers.put("stream-ttl", Long.toString(seconds)));
        if (result.status().expiresAtMs() >= 0) {
            headers.put(
                    "stream-expires-at",
                    Instant.ofEpochMilli(result.status().expiresAtMs()).toString());
        }
        return headers;
    }
}
