package io.braid.broker.writer;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.data.Sender;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.AppendKeysRequest;
import io.braid.protocol.keys.AppendKeysRequest.Change;
import io.braid.protocol.keys.AppendKeysRequest.Entry;
import io.braid.protocol.keys.AppendKeysResponse;
import io.braid.protocol.keys.AppendKeysResponse.Outcome;
import io.braid.protocol.keys.KeyCondition;
import io.braid.protocol.keys.KeyReadException;
import io.braid.protocol.keys.KeyRequirement;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.records.CommandId;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.protocol.text.KeyText;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Adapts AppendKeys requests to {@link AtomicAppend}. Thread-safe.
 *
 * @param isIndexed tests whether a topic has {@code key.index}
 */
public record AppendKeysHandler(
        Supplier<SharedWriter> writer,
        Supplier<ClusterImage> images,
        Authorizer authorizer,
        BiPredicate<ClusterImage, TopicImage> isIndexed)
        implements RespondingHandler<AppendKeysRequest, AppendKeysResponse> {
    /** The event loop hashes and encodes the records. */
    public static final int MAX_REQUEST_BYTES = 2 << 20;

    public static final int MAX_RECORDS = 10_000;

    @Override
    public CompletableFuture<AppendKeysResponse> respondTo(RequestContext context, AppendKeysRequest request) {
        Sender from = new Sender(
                Caller.of(context),
                context.connection().eventLoop(),
                context::muteAfterResponse,
                context.connection()::closed);
        return CompletableFuture.completedFuture(request)
                .thenCompose(sent -> append(from, checked(sent, context.sizeBytes())))
                .exceptionally(failure -> {
                    Throwable cause = Errors.maybeUnwrapException(failure);
                    if (cause instanceof KeyReadException read) {
                        return new AppendKeysResponse(read.error(), read.getMessage());
                    }
                    if (!(cause instanceof ApiException)) {
                        throw new CompletionException(cause);
                    }
                    Errors error = Errors.forException(cause);
                    return new AppendKeysResponse(
                            error,
                            error == CommandId.REUSED
                                    ? "the id has already stored other records, or the same ones in another order;"
                                            + " use a new id only for a different command"
                                    : String.valueOf(cause.getMessage()));
                });
    }

    @Override
    public CompletableFuture<AppendKeysResponse> respond(Caller caller, short version, AppendKeysRequest request) {
        throw new IllegalStateException("an atomic append needs the context of its request");
    }

    @Override
    public AppendKeysResponse failure(short version, AppendKeysRequest request, Errors error) {
        return new AppendKeysResponse(error, error.message());
    }

    private AppendKeysRequest checked(AppendKeysRequest request, int sizeBytes) {
        if (images.get().metadataVersion() < MetadataVersion.ATOMIC_APPENDS) {
            throw Errors.UNSUPPORTED_VERSION.exception("an atomic append needs metadata.version "
                    + MetadataVersion.ATOMIC_APPENDS + "; run braid features upgrade");
        }
        int idChars = request.id().length();
        require(
                idChars > 0 && idChars <= CommandDigest.MAX_ID_CHARS,
                () -> "the id has " + idChars + " characters; use 1 to " + CommandDigest.MAX_ID_CHARS);
        int keys = request.changes().size();
        require(
                keys > 0 && keys <= KeyRequirement.MAX_KEYS,
                () -> "the append has " + keys + " keys; send 1 to " + KeyRequirement.MAX_KEYS);
        long records = 0;
        long bytes = sizeBytes;
        for (Change change : request.changes()) {
            records += change.records().size();
            bytes += (long) change.key().length * Math.max(0, change.records().size() - 1); // each record gets a copy
        }
        if (bytes > MAX_REQUEST_BYTES || records > MAX_RECORDS) {
            throw Errors.MESSAGE_TOO_LARGE.exception("the append has " + records + " records and " + bytes
                    + " bytes; send at most " + MAX_RECORDS + " records and " + MAX_REQUEST_BYTES + " bytes");
        }
        return request;
    }

    private CompletableFuture<AppendKeysResponse> append(Sender from, AppendKeysRequest request) {
        ClusterImage image = images.get();
        long nowMs = NodeRuntime.of(from.loop()).wallMs();
        CommandDigest digest = new CommandDigest(from.caller().principal(), "", request.id());
        Set<List<Object>> seen = new HashSet<>();
        List<KeyWrite> keys = new ArrayList<>();
        for (Change change : request.changes()) {
            require(
                    seen.add(List.of(change.topic(), ByteBuffer.wrap(change.key()))),
                    () -> "the append repeats " + name(change) + "; put all records of a key in one change");
            List<SimpleRecord> records = new ArrayList<>();
            change.records().forEach(entry -> records.add(record(change.key(), entry, nowMs, digest)));
            keys.add(write(from.caller(), image, change, records));
        }
        request.changes().stream()
                .filter(change -> !change.records().isEmpty())
                .forEach(change -> digest.addKey(
                        change.topic(), change.key(), change.records().size()));
        require(!digest.mixesTimestamps(), () -> "only some records have a timestamp; give one to all or to none");
        return writer.get()
                .append(from, keys, Optional.of(digest.finish()))
                .thenApply(result -> result.conflicts().isEmpty()
                        ? success(keys, result, digest.hasTimestamps())
                        : conflict(request, result));
    }

    private static SimpleRecord record(byte[] key, Entry entry, long nowMs, CommandDigest digest) {
        List<Header> headers = entry.headers().stream()
                .<Header>map(
                        header -> new RecordHeader(header.key(), header.value().orElse(null)))
                .toList();
        OptionalLong timestampMs =
                entry.timestampMs() < 0 ? OptionalLong.empty() : OptionalLong.of(entry.timestampMs());
        byte[] value = entry.value().orElse(null);
        digest.addRecord(value, headers, OptionalInt.empty(), timestampMs);
        return new SimpleRecord(timestampMs.orElse(nowMs), key, value, headers.toArray(Header[]::new));
    }

    private KeyWrite write(Caller caller, ClusterImage image, Change change, List<SimpleRecord> records) {
        AclOperation needed = records.isEmpty() ? AclOperation.READ : AclOperation.WRITE;
        if (!authorizer.allowsOnTopic(caller, needed, change.topic())) {
            throw Errors.TOPIC_AUTHORIZATION_FAILED.exception(
                    "no " + needed + " permission on topic " + change.topic());
        }
        TopicImage topic = image.topic(change.topic())
                .orElseThrow(() -> Errors.UNKNOWN_TOPIC_OR_PARTITION.exception(
                        "topic " + change.topic() + " does not exist; create it first"));
        require(
                change.ifVersion().isEmpty() || change.ifExists().isEmpty(),
                () -> name(change) + " has two conditions; keep one");
        KeyWrite key = new KeyWrite(
                topic,
                isIndexed.test(image, topic),
                change.key(),
                OptionalInt.empty(),
                change.ifVersion().map(AppendKeysHandler::version),
                change.ifExists(),
                records);
        require(
                key.isConditional() || !records.isEmpty(),
                () -> name(change) + " has neither records nor a condition; add one");
        if (key.isConditional() && !key.hasVersions()) {
            throw Errors.INVALID_CONFIG.exception(KeyWrite.whyNoVersions(topic, key.indexed()));
        }
        return key;
    }

    private static KeyVersion version(String text) {
        try {
            return KeyVersion.parse(text);
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(e.getMessage());
        }
    }

    private static AppendKeysResponse success(List<KeyWrite> keys, KeysAppended result, boolean hasTimestamps) {
        List<Outcome> outcomes = new ArrayList<>();
        for (KeyWrite key : keys) {
            int index = outcomes.size();
            KeysAppended.Stored stored = result.stored().get(index);
            outcomes.add(
                    stored == null
                            ? unwritten(index, key.checkedVersion())
                            : new Outcome(
                                    index,
                                    stored.version(key, hasTimestamps).map(KeyVersion::toString),
                                    stored.partition(),
                                    stored.baseOffset(),
                                    key.records().stream()
                                            .map(record -> stored.timestampMs(record, hasTimestamps))
                                            .toList()));
        }
        return new AppendKeysResponse(Errors.NONE, "", result.isDuplicate(), outcomes);
    }

    private static AppendKeysResponse conflict(AppendKeysRequest request, KeysAppended result) {
        List<Outcome> outcomes = new ArrayList<>();
        StringJoiner names = new StringJoiner(
                ", ", "the condition has failed for ", ", so nothing was written; read the keys again");
        result.conflicts().forEach((index, current) -> {
            outcomes.add(unwritten(index, current));
            names.add(name(request.changes().get(index)));
        });
        return new AppendKeysResponse(KeyCondition.CONFLICT, names.toString(), false, outcomes);
    }

    private static Outcome unwritten(int index, Optional<KeyVersion> version) {
        return new Outcome(index, version.map(KeyVersion::toString), -1, -1, List.of());
    }

    private static String name(Change change) {
        return "key " + KeyText.quote(change.key()) + " of topic " + change.topic();
    }

    private static void require(boolean valid, Supplier<String> problem) {
        if (!valid) {
            throw Errors.INVALID_REQUEST.exception(problem.get());
        }
    }
}
