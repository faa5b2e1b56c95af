package io.braid.broker.http.record.write;

import io.braid.broker.http.Preconditions;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.read.PartitionEndTags;
import io.braid.broker.http.record.read.PartitionEndTags.End;
import io.braid.broker.http.record.read.TopicTag;
import io.braid.protocol.cursor.Position;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * Applies HTTP preconditions to a write. A conditional append can require only one end offset, so this class tries an
 * offset that satisfies the preconditions. If the partition reports a different end offset that also satisfies them, it
 * retries with that offset. A tag with a leader epoch is first tried in that epoch. A later leader reports a conflict, and the retry requires its
 * epoch if the partition still has that tag. Immutable.
 *
 * @param copiedEnd the offset up to which the tags of a link's source describe the same records here, or -1
 */
public record ConditionalWrite(
        Preconditions conditions, TopicTag tag, long copiedEnd, PartitionEndTags ends, RecordWriting writing) {
    private static final int MAX_ATTEMPTS = 20;

    /** Returns whether a write may create its topic. A missing topic satisfies {@code If-Match: "0"}. */
    public static boolean allowsCreation(Preconditions conditions) {
        return !conditions.hasIfMatch()
                || conditions.requiredTags().orElse(List.of()).contains("0");
    }

    /**
     * Returns whether the conditions hold wherever the partition ends.
     *
     * @param created whether the topic was missing when the request arrived
     */
    public static boolean alwaysHolds(Preconditions conditions, boolean created) {
        return !conditions.requiresAbsence()
                && conditions.requiredTags().isEmpty()
                && (created || conditions.excludedTags().isEmpty());
    }

    /** Returns whether the preconditions have a tag of a link's source. */
    public static boolean namesSource(Preconditions conditions, TopicTag tag) {
        return tags(conditions).anyMatch(tag::isFromSource);
    }

    private static Stream<String> tags(Preconditions conditions) {
        return Stream.concat(conditions.requiredTags().orElse(List.of()).stream(), conditions.excludedTags().stream());
    }

    public static HttpError failed(String message, End end) {
        return HttpError.preconditionFailed(message)
                .withNumber("end", end.offset())
                .with("etag", TopicTag.quote(end.tag()));
    }

    public CompletableFuture<Response> write(boolean created) {
        if (conditions.requiresAbsence()) {
            return created
                    ? attempt(Position.at(0), 1)
                    : reject("If-None-Match: * requires that the topic does not exist");
        }
        return candidates()
                .filter(end -> accepts(new End(end.offset(), tag.text(ends.partition(), end))))
                .findFirst()
                .map(end -> attempt(end, MAX_ATTEMPTS))
                .orElseGet(() -> reject(mismatch()));
    }

    private CompletableFuture<Response> reject(String reason) {
        return ends.current().thenApply(end -> {
            throw failed(reason, end);
        });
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

    /** Omits the offsets at which only the epoch could tell whether {@code If-None-Match} holds. */
    private Stream<Position> candidates() {
        List<String> excluded = conditions.excludedTags();
        List<Position> excludedEnds = excluded.stream()
                .flatMap(text -> tag.endIn(text).stream())
                .filter(Position::hasEpoch)
                .toList();
        return conditions
                .requiredTags()
                .map(tags -> tags.stream().flatMap(text -> tag.endIn(text).stream()))
                .orElseGet(() -> LongStream.rangeClosed(0, excluded.size()).mapToObj(Position::at))
                .filter(end ->
                        end.hasEpoch() || excludedEnds.stream().noneMatch(other -> other.offset() == end.offset()));
    }

    private boolean accepts(End end) {
        String plain = end.offset() + "@" + tag.topicId();
        Stream<String> ofSource = tags(conditions)
                .filter(text ->
                        end.offset() <= copiedEnd && tag.isFromSource(text) && text.startsWith(end.offset() + "@"));
        return conditions.holdFor(
                Stream.concat(Stream.of(plain, end.tag()), ofSource).toList());
    }

    private CompletableFuture<Response> attempt(Position expected, int attemptsLeft) {
        RecordWriting attempt = writing.onlyAt(expected);
        return attempt.write()
                .exceptionallyCompose(failure -> attempt.actualEnd()
                        .map(actual -> ends.at(actual).thenCompose(end -> {
                            if (actual.equals(expected) || !accepts(end)) {
                                throw failed(conflict(expected, end), end);
                            }
                            if (attemptsLeft == 1) {
                                throw HttpError.of(
                                        Errors.BROKER_NOT_AVAILABLE,
                                        "the end of the partition keeps changing; retry later");
                            }
                            return attempt(actual, attemptsLeft - 1);
                        }))
                        .orElseGet(() -> CompletableFuture.failedFuture(failure)));
    }

    private String conflict(Position expected, End end) {
        String partition =
                "partition " + ends.partition() + " of " + ends.topic().name();
        return end.offset() == expected.offset()
                ? partition + " may have other records below offset " + end.offset()
                        + " than the ETag covers; read it again"
                : "the end offset of " + partition + " is " + end.offset() + ", not " + expected.offset();
    }
}
