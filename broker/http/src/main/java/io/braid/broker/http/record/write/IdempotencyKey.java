package io.braid.broker.http.record.write;

import io.braid.broker.config.key.RecordPart;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ProducerHeaders;
import io.braid.broker.http.api.Route;
import io.braid.broker.writer.CommandDigest;
import io.braid.controller.MetadataVersion;
import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;

/** The {@code Idempotency-Key} of a request, and the digest of its content. Used by one thread at a time. */
public final class IdempotencyKey {
    static final int MAX_CHARS = CommandDigest.MAX_ID_CHARS;

    private final CommandDigest digest;

    /** @param subject the subject of the user's token, or an empty string */
    IdempotencyKey(Principal user, String subject, String id) {
        digest = new CommandDigest(user, subject, id);
    }

    /** Returns empty if the request has no such header. */
    public static Optional<IdempotencyKey> of(Call call, Cluster cluster) {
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

    public static void requireLevel(Cluster cluster, String feature) {
        if (cluster.image().metadataVersion() < MetadataVersion.ATOMIC_APPENDS) {
            throw HttpError.of(
                    Errors.UNSUPPORTED_VERSION,
                    feature + " needs metadata.version " + MetadataVersion.ATOMIC_APPENDS + ", but the cluster has "
                            + cluster.image().metadataVersion() + "; finish the upgrade");
        }
    }

    /** Returns an encoder that also adds each record to the digest. */
    public RecordParser.Encoder observe(RecordParser.Encoder encoder) {
        return new RecordParser.Encoder() {
            @Override
            public byte[] encode(RecordPart part, byte[] json, List<Header> headers, String path) {
                return encoder.encode(part, json, headers, path);
            }

            @Override
            public void onRecord(
                    byte[] key, byte[] value, List<Header> headers, OptionalInt partition, OptionalLong timestampMs) {
                digest.addRecord(value, headers, partition, timestampMs);
            }
        };
    }

    /** Adds a written key, after all records. */
    public void addKey(String topic, byte[] key, int recordCount) {
        digest.addKey(topic, key, recordCount);
    }

    /** Ends the digest. */
    public CommandId finish() {
        if (digest.mixesTimestamps()) {
            throw HttpError.invalid("only some records have a timestamp; with " + Route.IDEMPOTENCY_KEY
                    + ", give one to all or to none");
        }
        return digest.finish();
    }

    public boolean hasTimestamps() {
        return digest.hasTimestamps();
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
}
