package io.braid.broker.http.record.write;

import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.KeySource;
import io.braid.broker.writer.KeyWrite;
import io.braid.image.TopicImage;
import io.braid.protocol.keys.KeyPage;
import io.braid.protocol.keys.KeyPartitioner;
import io.braid.protocol.keys.KeyPlacement;
import io.braid.protocol.keys.KeyQuery;
import io.braid.protocol.keys.KeyVersion;
import io.braid.protocol.text.KeyText;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies HTTP preconditions to an append to one key. The leader checks a single version, so unless the headers name
 * one, this class reads the key, evaluates the headers, and requires the version that it has read. Immutable.
 *
 * @param checksExistence whether leaders can check that a key has any record
 * @param writing prepares an append that requires the given version, or an unconditional one if it is empty
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record KeyAppend(
        KeySource source,
        TopicImage topic,
        byte[] key,
        Preconditions conditions,
        boolean checksExistence,
        Function<Optional<KeyVersion>, Writing> writing) {
    private static final int MAX_ATTEMPTS = 20;

    /** An append that is ready to be sent. */
    public interface Writing {
        CompletableFuture<Response> write();

        /** Reports a duplicate instead of a failed precondition, because the retry of a stored write conflicts with that write. */
        CompletableFuture<Response> unlessStored(CompletableFuture<Response> conditional);
    }

    /**
     * Appends the records if the preconditions hold.
     *
     * @param indexed whether the topic has {@code key.index}
     */
    public CompletableFuture<Response> write(boolean indexed) {
        if (conditions.isEmpty()) {
            return writing.apply(Optional.empty()).write();
        }
        requireVersions(topic, indexed);
        Optional<KeyVersion> only = onlyVersion();
        Writing direct = writing.apply(only);
        return direct.unlessStored(only.isPresent() ? direct.write() : attempt(MAX_ATTEMPTS));
    }

    /** Rejects a condition on a key of a topic whose keys have no version. */
    public static void requireVersions(TopicImage topic, boolean indexed) {
        if (!indexed || !topic.keyPlacement().hasHomes()) {
            throw HttpError.of(Errors.INVALID_CONFIG, KeyWrite.whyNoVersions(topic, indexed));
        }
    }

    /** Returns the only version that satisfies the preconditions, if the headers determine it. */
    private Optional<KeyVersion> onlyVersion() {
        KeyPlacement placement = topic.keyPlacement();
        if (conditions.requiresAbsence()) {
            return !conditions.hasIfMatch() && placement.isHomeComplete()
                    ? Optional.of(KeyVersion.absent(topic.id(), placement.fingerprint()))
                    : Optional.empty();
        }
        List<KeyVersion> required = requiredVersions();
        return required.size() == 1
                        && !required.get(0).isOnlyOutsideHome()
                        && conditions.excludedTags().isEmpty()
                ? Optional.of(required.get(0))
                : Optional.empty();
    }

    /** Skips the tags that are not versions, because they cannot match. Without any version, the header is a mistake. */
    private List<KeyVersion> requiredVersions() {
        List<KeyVersion> versions = new ArrayList<>();
        String problem = null;
        for (String tag : conditions.requiredTags().orElse(List.of())) {
            try {
                versions.add(KeyVersion.parse(tag));
            } catch (IllegalArgumentException e) {
                problem = e.getMessage();
            }
        }
        if (versions.isEmpty() && problem != null) {
            throw HttpError.invalid("If-Match: " + problem);
        }
        return versions;
    }

    private CompletableFuture<Response> attempt(int attemptsLeft) {
        return source.read(KeyQuery.latest(topic.name(), List.of(key)))
                .thenCompose(result -> writing.apply(Optional.of(widened(satisfying(result.page()))))
                        .write()
                        .exceptionallyCompose(failure -> {
                            if (!HttpError.unwrap(failure).status().equals(HttpResponseStatus.PRECONDITION_FAILED)) {
                                return CompletableFuture.failedFuture(failure);
                            }
                            if (attemptsLeft == 1) {
                                throw HttpError.of(Errors.BROKER_NOT_AVAILABLE, "the key keeps changing; retry later");
                            }
                            return attempt(attemptsLeft - 1);
                        }));
    }

    /** Lets concurrent appends with {@code If-Match: *} pass, which would conflict with each other on an exact version. */
    private KeyVersion widened(KeyVersion read) {
        boolean onlyExistence = conditions.hasIfMatch()
                && conditions.requiredTags().isEmpty()
                && conditions.excludedTags().isEmpty();
        return checksExistence && onlyExistence && read.offset() != KeyVersion.NO_RECORD
                ? read.withAnyRecord()
                : read.inHome();
    }

    /** Returns the key's current version if it satisfies the preconditions. A key without a record has one too. */
    private KeyVersion satisfying(KeyPage latest) {
        KeyVersion version = latest.version()
                .filter(current -> !latest.records().isEmpty() || !latest.more())
                .orElseThrow(() -> HttpError.of(
                        Errors.OFFSET_NOT_AVAILABLE,
                        "the key has no version while a transaction with it is open; retry later"));
        if (conditions.requiredTags().filter(List::isEmpty).isPresent()) {
            throw HttpError.preconditionFailed("If-Match has no strong tag for key " + KeyText.quote(key)
                            + " and a weak tag never matches; remove the prefix W/, which a compressing proxy adds")
                    .with("etag", etag(version));
        }
        boolean exists = !latest.records().isEmpty();
        boolean holds = conditions.requiresAbsence()
                ? !exists
                : !conditions.excludedTags().contains(version.toString());
        holds &= conditions
                .requiredTags()
                .map(tags -> tags.contains(version.toString()))
                .orElse(exists || !conditions.hasIfMatch());
        if (!holds) {
            throw failed(
                    key,
                    !exists
                            ? "does not exist"
                            : conditions.requiresAbsence()
                                    ? "already exists"
                                    : "is at version " + version + ", which the preconditions exclude",
                    version);
        }
        return version;
    }

    /** Returns the error for a key that is not at the required version. Its current one is unknown if the topic has changed. */
    static HttpError conflict(byte[] key, KeyVersion required, Optional<KeyVersion> current) {
        if (current.isEmpty()) {
            return HttpError.preconditionFailed("version " + required + " belongs to another topic, or precedes a"
                    + " change of the partitions or of " + KeyPartitioner.CONFIG + "; read the key again");
        }
        String state = required.offset() == KeyVersion.NO_RECORD
                ? "already exists, at version " + current.get()
                : "is at version " + current.get() + ", not " + required;
        return failed(key, state, current.get());
    }

    private static HttpError failed(byte[] key, String state, KeyVersion current) {
        return HttpError.preconditionFailed("key " + KeyText.quote(key) + " " + state + "; read the key again")
                .with("etag", etag(current));
    }

    public static String etag(KeyVersion version) {
        return "\"" + version + "\"";
    }
}
