package io.braid.broker.http.record;

import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.HttpError;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies HTTP preconditions to a write. A conditional append can require only one end offset, so this class tries an
 * offset that satisfies the preconditions. If the partition reports a different end offset that also satisfies them, it
 * retries with that offset. Immutable.
 *
 * @param copiedEnd the offset up to which the tags of a link's source describe the same records here, or -1
 * @param writing prepares a write that requires the given end offset, or an unconditional write if it is empty
 */
record ConditionalWrite(
        Preconditions conditions, TopicTag tag, long copiedEnd, Function<OptionalLong, RecordWriting> writing) {
    private static final int MAX_ATTEMPTS = 20;

    /** Returns whether a write may create its topic. A missing topic satisfies {@code If-Match: "0"}. */
    static boolean allowsCreation(Preconditions conditions) {
        return !conditions.hasIfMatch()
                || conditions.requiredTags().orElse(List.of()).contains("0");
    }

    /** Returns whether the preconditions have a tag of a link's source. */
    static boolean namesSource(Preconditions conditions, TopicTag tag) {
        return Stream.concat(conditions.requiredTags().orElse(List.of()).stream(), conditions.excludedTags().stream())
                .anyMatch(tag::isFromSource);
    }

    /** @param created whether the topic was missing when the request arrived */
    CompletableFuture<Response> write(boolean created) {
        if (conditions.requiresAbsence()) {
            RecordWriting first = writing.apply(OptionalLong.of(0));
            return created ? first.write() : first.reject("If-None-Match: * requires that the topic does not exist");
        }
        if (conditions.requiredTags().isEmpty()
                && (created || conditions.excludedTags().isEmpty())) {
            return writing.apply(OptionalLong.empty()).write();
        }
        OptionalLong end = candidates().filter(this::accepts).findFirst();
        if (end.isPresent()) {
            return attempt(end.getAsLong(), MAX_ATTEMPTS);
        }
        return writing.apply(OptionalLong.of(0)).reject(mismatch());
    }

    private String mismatch() {
        List<String> required = conditions.requiredTags().orElse(List.of());
        if (required.stream().anyMatch(tag::isFromSource)) {
            return "the ETag covers records that were not copied before the failover; read the topic again";
        }
        return required.stream().anyMatch(tag::isStale)
                ? "the ETag belongs to a deleted topic of the same name; read the topic from the beginning"
                : "no end offset can satisfy the preconditions; use a strong tag such as \"17\" in If-Match";
    }

    private LongStream candidates() {
        return conditions
                .requiredTags()
                .map(tags -> tags.stream()
                        .map(TopicTag::strip)
                        .filter(offset -> offset.matches("[0-9]{1,18}"))
                        .mapToLong(Long::parseLong))
                .orElseGet(() ->
                        LongStream.rangeClosed(0, conditions.excludedTags().size()));
    }

    private boolean accepts(long end) {
        Stream<String> ids =
                Stream.concat(Stream.of(tag.topicId()), tag.sourceId().filter(id -> end <= copiedEnd).stream());
        return conditions.holdFor(ids.map(id -> end + "@" + id).toList());
    }

    private CompletableFuture<Response> attempt(long end, int attemptsLeft) {
        return writing.apply(OptionalLong.of(end)).write().exceptionallyCompose(failure -> {
            OptionalLong actual = failure.getCause() instanceof HttpError rejection
                            && rejection.status().equals(HttpResponseStatus.PRECONDITION_FAILED)
                    ? rejection.number("end")
                    : OptionalLong.empty();
            if (actual.isEmpty() || actual.getAsLong() == end || !accepts(actual.getAsLong())) {
                return CompletableFuture.failedFuture(failure);
            }
            if (attemptsLeft == 1) {
                throw HttpError.of(Errors.BROKER_NOT_AVAILABLE, "the end of the partition keeps changing; retry later");
            }
            return attempt(actual.getAsLong(), attemptsLeft - 1);
        });
    }
}
