package io.braid.broker.http.record.write;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.KeySource;
import io.braid.broker.writer.CommandSearch;
import io.braid.broker.writer.KeyWrite;
import io.braid.broker.writer.KeysAppended;
import io.braid.broker.writer.SharedWriter;
import io.braid.protocol.json.Fields;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.text.KeyText;
import io.braid.protocol.text.Utf8;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Runs an atomic append for a request, and builds its response. Immutable.
 *
 * @param hasTimestamps whether the client has given the records' timestamps, which a retry then repeats
 */
public record AtomicWriting(
        Call call, SharedWriter writer, List<KeyWrite> keys, Optional<CommandId> id, boolean hasTimestamps)
        implements KeyAppend.Writing {
    /** Runs {@code POST /v1/append}, whose response repeats the keys as they were sent. */
    public CompletableFuture<Response> writeAll(List<AppendItem> sent) {
        return append().thenApply(result -> toResponse(result, sent));
    }

    @Override
    public CompletableFuture<Response> write() {
        return append().thenApply(this::toKeyResponse);
    }

    @Override
    public CompletableFuture<Response> unlessStored(CompletableFuture<Response> conditional) {
        return keys.get(0).isConditional() // the leader has already looked for the id
                ? conditional
                : conditional.exceptionallyCompose(failure -> {
                    HttpError error = HttpError.unwrap(failure);
                    if (!error.status().equals(HttpResponseStatus.PRECONDITION_FAILED)) {
                        throw error;
                    }
                    return onLoop(
                                    call,
                                    () -> new CommandSearch(
                                                    writer, call.client().sender(), id.orElseThrow())
                                            .result(keys))
                            .thenApply(found -> toKeyResponse(found.orElseThrow(() -> error)));
                });
    }

    private CompletableFuture<KeysAppended> append() {
        return onLoop(call, () -> writer.append(call.client().sender(), keys, id, new KeySource(call)::read));
    }

    /** Fails with an {@link HttpError}. */
    public static <T> CompletableFuture<T> onLoop(Call call, Supplier<CompletableFuture<T>> step) {
        return call.client().onLoop(step).exceptionally(failure -> {
            if (!(Errors.maybeUnwrapException(failure) instanceof ApiException cause)) {
                throw new CompletionException(failure);
            }
            Errors error = Errors.forException(cause);
            throw error == CommandId.REUSED ? IdempotencyKey.reused() : HttpError.of(error, cause.getMessage());
        });
    }

    private Response toResponse(KeysAppended result, List<AppendItem> sent) {
        if (!result.conflicts().isEmpty()) {
            return conflict(result.conflicts(), sent);
        }
        List<Fields> appends = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            KeyWrite key = keys.get(i);
            KeysAppended.Stored stored = result.stored().get(i);
            Fields fields = named(sent.get(i));
            appends.add(
                    stored == null
                            ? fields.with("version", key.checkedVersion().map(KeyVersion::toString))
                            : fields.with(
                                            "version",
                                            stored.version(key, hasTimestamps).map(KeyVersion::toString))
                                    .with("partition", stored.partition())
                                    .with(
                                            "offset",
                                            stored.baseOffset() + key.records().size() - 1)
                                    .withIf(mayHaveExisted(key, stored), "partial", true));
        }
        return Response.json(
                HttpResponseStatus.OK,
                Fields.of("appends", appends).withIf(id.isPresent() && result.isDuplicate(), "duplicate", true));
    }

    private static Response conflict(Map<Integer, Optional<KeyVersion>> conflicts, List<AppendItem> sent) {
        List<Fields> failed = new ArrayList<>();
        StringJoiner names = new StringJoiner(", ");
        conflicts.forEach((index, current) -> {
            AppendItem item = sent.get(index);
            failed.add(named(item).with("index", index).with("version", current.map(KeyVersion::toString)));
            names.add("key " + KeyText.quote(item.key()) + " of topic " + item.topic());
        });
        HttpError error = HttpError.preconditionFailed(
                "the condition has failed for " + names + ", so nothing was written; read the keys again");
        return Response.json(error.status(), Fields.of("error", error.fields().with("keys", failed)));
    }

    private static Fields named(AppendItem item) {
        Object key = Utf8.decode(ByteBuffer.wrap(item.key()))
                .<Object>map(text -> text)
                .orElseGet(() -> Fields.of("base64", Base64.getEncoder().encodeToString(item.key())));
        return Fields.of("topic", item.topic()).with("key", key);
    }

    /** Returns the response of an append to one key, in the format of {@link RecordWriting}. */
    private Response toKeyResponse(KeysAppended result) {
        KeyWrite key = keys.get(0);
        if (!result.conflicts().isEmpty()) {
            throw KeyAppend.conflict(
                    key.key(), key.ifVersion().orElseThrow(), result.conflicts().get(0));
        }
        KeysAppended.Stored stored = result.stored().get(0);
        List<Fields> records = new ArrayList<>(key.records().size());
        for (SimpleRecord record : key.records()) {
            records.add(Fields.of("partition", stored.partition())
                    .with("offset", stored.baseOffset() + records.size())
                    .with("timestamp", stored.timestampMs(record, hasTimestamps)));
        }
        Response response = Response.json(
                HttpResponseStatus.OK,
                Fields.of("records", records)
                        .withIf(mayHaveExisted(key, stored), "partial", true)
                        .withIf(result.isDuplicate(), "duplicate", true));
        return stored.version(key, hasTimestamps)
                .map(version -> response.with("etag", KeyAppend.etag(version)))
                .orElse(response);
    }

    /** Returns whether the key was required to be absent, although deleted records may have had it. */
    private static boolean mayHaveExisted(KeyWrite key, KeysAppended.Stored stored) {
        return stored.batch().logStartOffset() > 0
                && key.inHome()
                        .filter(version -> version.offset() == KeyVersion.NO_RECORD)
                        .isPresent();
    }
}
