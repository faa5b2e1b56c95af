package io.braid.broker.http.record;

import io.braid.broker.config.RecordPart;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.broker.http.api.Route;
import io.braid.controller.MetadataVersion;
import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;

/**
 * The {@code Idempotency-Key} of a request, and the digest of its content. The content is what the client has sent, so that a
 * new schema or a later clock does not change it. Only hashes are stored, and the digest cannot be checked without the id.
 * Used by one thread at a time.
 */
final class IdempotencyKey {
    static final int MAX_CHARS = 255;

    private final MessageDigest hash = sha256();
    private final long idHash;
    private int records;
    private int recordsWithTime;

    /** @param subject the subject of the user's token, or an empty string */
    IdempotencyKey(Principal user, String subject, String id) {
        add(user.toString());
        add(subject);
        add(id);
        byte[] secret = hash.digest();
        idHash = ByteBuffer.wrap(secret).getLong();
        hash.update(secret);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    /** Returns empty if the request has no such header. */
    static Optional<IdempotencyKey> of(Call call, Cluster cluster) {
        return call.request().list(Route.IDEMPOTENCY_KEY).map(id -> {
            if (id.isEmpty() || id.length() > MAX_CHARS) {
                throw HttpError.invalid(Route.IDEMPOTENCY_KEY + " has " + id.length() + " characters; use 1 to "
                        + MAX_CHARS + ", such as a UUID");
            }
            if (ProducerHeaders.parse(call.request()::header).isPresent()) {
                throw HttpError.invalid("the request has both " + Route.IDEMPOTENCY_KEY + " and Producer-Id; keep one");
            }
            requireLevel(cluster, Route.IDEMPOTENCY_KEY);
            return new IdempotencyKey(call.caller().principal(), call.client().subject(), id);
        });
    }

    static void requireLevel(Cluster cluster, String feature) {
        if (cluster.image().metadataVersion() < MetadataVersion.ATOMIC_APPENDS) {
            throw HttpError.of(
                    Errors.UNSUPPORTED_VERSION,
                    feature + " needs metadata.version " + MetadataVersion.ATOMIC_APPENDS + ", but the cluster has "
                            + cluster.image().metadataVersion() + "; finish the upgrade");
        }
    }

    /** Returns an encoder that also adds each record to the digest. */
    RecordParser.Encoder observe(RecordParser.Encoder encoder) {
        return new RecordParser.Encoder() {
            @Override
            public byte[] encode(RecordPart part, byte[] json, List<Header> headers, String path) {
                return encoder.encode(part, json, headers, path);
            }

            @Override
            public void onRecord(
                    byte[] key, byte[] value, List<Header> headers, OptionalInt partition, OptionalLong timestampMs) {
                add(value);
                add(headers.size());
                for (Header header : headers) {
                    add(header.key());
                    add(header.value());
                }
                add(partition.orElse(-1));
                add(timestampMs.orElse(-1));
                records++;
                recordsWithTime += timestampMs.isPresent() ? 1 : 0;
            }
        };
    }

    /** Adds a written key, after all records. */
    void addKey(String topic, byte[] key, int recordCount) {
        add(topic);
        add(key);
        add(recordCount);
    }

    /** Ends the digest. */
    CommandId finish() {
        if (recordsWithTime > 0 && recordsWithTime < records) { // a partition remembers only one timestamp per batch
            throw HttpError.invalid("only some records have a timestamp; with " + Route.IDEMPOTENCY_KEY
                    + ", give one to all or to none");
        }
        return CommandId.of(idHash, ByteBuffer.wrap(hash.digest()).getInt());
    }

    boolean hasTimestamps() {
        return recordsWithTime > 0;
    }

    static HttpError reused() {
        return new HttpError(
                HttpResponseStatus.UNPROCESSABLE_ENTITY,
                "IDEMPOTENCY_KEY_REUSED",
                "this " + Route.IDEMPOTENCY_KEY
                        + " has already stored records that do not match this request. A retry also fails if its elements,"
                        + " records or JSON fields have another order, or if one of its topics was re-created. Find the"
                        + " stored records with POST /v1/append/search, and use a new id only for a different command");
    }

    private void add(String text) {
        add(text.getBytes(StandardCharsets.UTF_8));
    }

    private void add(byte[] bytes) {
        add(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            hash.update(bytes);
        }
    }

    private void add(long number) {
        hash.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
