package io.braid.image;

import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * The removal of topics, or of keys of one topic, from every location by a deadline.
 *
 * <p>An erasure of topics starts at a version in which they are all deleted. It covers every earlier topic in its scope,
 * so it needs no topic ids, even for topics that were deleted long ago.
 *
 * @param version the metadata version in which the erasure last entered STARTING or RUNNING, or 0
 * @param keys empty for topics, and once the erasure is complete
 * @param steps the receipt
 */
public record Erasure(
        Request request,
        Origin origin,
        State state,
        long version,
        ErasedKeys keys,
        List<ErasureTarget> targets,
        List<ErasureStep> steps) {
    /** Starts the names of a dead letter's headers. */
    public static final String LETTER_HEADERS = "__dlq.errors.";

    /** Covers the brokers' clock differences, and letters that were being written during the request. */
    private static final long LETTER_SLACK_MS = 30_000;

    /**
     * The part that is the same in every cluster.
     *
     * @param id a random number
     * @param keyCount 0 for an erasure of topics
     */
    public record Request(long id, TopicScope scope, int keyCount, String user, long requestedMs, long deadlineMs) {
        /** Returns the id as users see it. */
        public String name() {
            return HexFormat.of().toHexDigits(id);
        }

        public String describe() {
            return (keyCount == 0 ? "" : keyCount + (keyCount == 1 ? " key of " : " keys of ")) + scope.describe();
        }
    }

    /**
     * The way in which an erasure has reached this cluster.
     *
     * @param linkId the link that has copied it, or zero
     * @param sourceVersion its version at the link's source
     * @param startMs the end of a standby's delay
     * @param restored whether a cluster restore has brought the records back
     */
    public record Origin(Uuid linkId, long sourceVersion, long startMs, boolean restored) {
        public static final Origin LOCAL = new Origin(Uuid.ZERO_UUID, 0, 0, false);

        public Origin startingAt(long timeMs) {
            return new Origin(linkId, sourceVersion, timeMs, restored);
        }

        public Origin withRestored(boolean now) {
            return new Origin(linkId, sourceVersion, startMs, now);
        }

        public boolean isLink() {
            return !linkId.equals(Uuid.ZERO_UUID);
        }
    }

    /** The order is persisted. */
    public enum State {
        /** A standby waits for its delay, or a restored cluster for its end offsets. The targets' ends are upper bounds. */
        WAITING,
        /** The records are hidden, and get no more dead letters. The ends of the dead-letter topics are still unknown. */
        STARTING,
        /** The targets are final, and the brokers rewrite their files. */
        RUNNING,
        COMPLETE,
        /** An operator has stopped a waiting erasure, and can start it again. */
        CANCELED
    }

    public Erasure {
        targets = List.copyOf(targets);
        steps = List.copyOf(steps);
    }

    public long id() {
        return request.id();
    }

    public TopicScope scope() {
        return request.scope();
    }

    public long requestedMs() {
        return request.requestedMs();
    }

    /** Returns the time by which the brokers should finish. A restored cluster hurries, because its readers wait. */
    public long deadlineMs() {
        return origin.restored() ? request.requestedMs() : request.deadlineMs();
    }

    public boolean erasesTopics() {
        return request.keyCount() == 0;
    }

    public boolean isActive() {
        return state == State.STARTING || state == State.RUNNING;
    }

    public boolean isFinished() {
        return state == State.COMPLETE || state == State.CANCELED;
    }

    public Optional<ErasureTarget> target(Uuid topicId) {
        return targets.stream()
                .filter(target -> target.topicId().equals(topicId))
                .findFirst();
    }

    /** Returns whether a topic from before the erasure is in its scope. A link's erasure spares the standby's own topics. */
    public boolean covers(TopicImage topic) {
        return !topic.internal()
                && scope().contains(topic.name())
                && (!origin.isLink()
                        || (topic.mirror()
                                        .filter(mirror -> mirror.linkId().equals(origin.linkId()))
                                        .isPresent()
                                && CreationStamps.of(topic.sourceId()) <= origin.sourceVersion()));
    }

    /**
     * Returns whether a record is a dead letter of an erased record. For an erasure of keys, the key must also match.
     *
     * @param headers returns the last value of one of the record's headers, or null
     */
    public boolean erasesLetter(long timestampMs, UnaryOperator<String> headers) {
        String topic = headers.apply(LETTER_HEADERS + "topic");
        String first = headers.apply(LETTER_HEADERS + "origin");
        boolean direct = topic != null && scope().contains(topic);
        if (direct && !erasesTopics()) {
            return timestampMs < requestedMs() || isBeforeEnd(headers);
        }
        return (direct || (first != null && scope().contains(first)))
                && timestampMs < Math.max(requestedMs(), origin.startMs()) + LETTER_SLACK_MS;
    }

    private boolean isBeforeEnd(UnaryOperator<String> headers) {
        try {
            int partition = Integer.parseInt(headers.apply(LETTER_HEADERS + "partition"));
            long offset = Long.parseLong(headers.apply(LETTER_HEADERS + "offset"));
            return targets.stream()
                    .anyMatch(
                            target -> target.kind() == ErasureTarget.Kind.KEYS && offset < target.endOffset(partition));
        } catch (NumberFormatException e) {
            return false; // A client wrote these headers.
        }
    }

    public Optional<ErasureStep> step(ErasureLocation location) {
        return steps.stream().filter(step -> step.location().equals(location)).findFirst();
    }

    public boolean hasEnded(ErasureLocation location) {
        return step(location).filter(step -> !step.isPending()).isPresent();
    }

    /** Changes the state and the targets, and clears the receipt. */
    public Erasure with(State newState, List<ErasureTarget> newTargets) {
        return new Erasure(request, origin, newState, version, keys, newTargets, List.of());
    }

    public Erasure from(Origin newOrigin) {
        return new Erasure(request, newOrigin, state, version, keys, targets, steps);
    }

    public Erasure at(long newVersion) {
        return new Erasure(request, origin, state, newVersion, keys, targets, steps);
    }

    /** Replaces the steps with the same locations, and appends the others. Completion discards the hashes. */
    public Erasure withSteps(List<ErasureStep> changed, boolean complete) {
        Map<ErasureLocation, ErasureStep> merged = new LinkedHashMap<>();
        Stream.concat(steps.stream(), changed.stream()).forEach(step -> merged.put(step.location(), step));
        List<ErasureStep> all = List.copyOf(merged.values());
        return complete
                ? new Erasure(request, origin, State.COMPLETE, version, ErasedKeys.NONE, keyTopics(), all)
                : new Erasure(request, origin, state, version, keys, targets, all);
    }

    /** Keeps the id of a link's copy, so that the link notices when it has copied the topic again. */
    private List<ErasureTarget> keyTopics() {
        return targets.stream()
                .filter(target -> origin.isLink() && target.kind() == ErasureTarget.Kind.KEYS)
                .map(target -> target.withEnds(List.of()))
                .toList();
    }

    /** Returns the erasure without its hashes and targets, for clients. */
    public Erasure receipt() {
        return new Erasure(request, origin, state, version, ErasedKeys.NONE, List.of(), steps);
    }

    /** Returns the estimated heap usage, including the brokers' index of the keys. */
    public long bytes() {
        return 400L
                + scope().name().length()
                + request.user().length()
                + 80L * keys.hashes().size()
                + 36L * steps.size()
                + targets.stream()
                        .mapToLong(target -> 150L
                                + target.name().length()
                                + 28L * target.ends().size())
                        .sum();
    }
}
