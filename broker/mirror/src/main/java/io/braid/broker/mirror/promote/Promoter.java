package io.braid.broker.mirror.promote;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.controller.Command;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorState;
import io.braid.image.Promotion;
import io.braid.image.Promotion.Phase;
import io.braid.image.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries one promotion through its phases, one page of topics at a time. The metadata holds the phase, and every phase
 * can be repeated from its start, so a new driver simply creates a new promoter. A pure core, owned by one thread.
 *
 * <p>An unforced promotion compares twice. The first comparison waits while the link copies. The second one runs after
 * the topics have stopped, so its result is final; if it finds a difference, the topics return to copying.
 */
public final class Promoter {
    private static final long RETRY_MS = 200;
    /** The delay after a failed call, and before the topics are stopped again. */
    private static final long BACKOFF_MS = 1_000;
    /** How long a forced promotion waits for a source that may be lost. */
    private static final long LOST_SOURCE_MS = 5_000;
    /** How long a forced promotion waits for the last offsets of a source that responds. */
    private static final long LAST_OFFSETS_MS = 60_000;

    private static final int PAGE_SIZE = 2_000;

    private final Uuid linkId;
    private final long promotionId;
    private final PromotionCalls calls;
    private final int pageSize;

    /** The remaining stages of the current step. */
    private final Deque<Runnable> stages = new ArrayDeque<>();

    private int step = -1;
    private PartitionCursor cursor = PartitionCursor.START;
    private Differences differences = new Differences();
    private final List<String> report = new ArrayList<>();
    private Optional<Call<?>> pending = Optional.empty();
    private long notBeforeMs = Long.MIN_VALUE;
    /** The version of the first image that reflects this promoter's commands. */
    private long neededVersion;
    /** The reason why a forced promotion has given up on the source, or "". */
    private String sourceError = "";

    private String waitingFor = "";

    // The inputs of the current poll.
    private ClusterImage image = ClusterImage.EMPTY;
    private MirrorLink link;
    private Promotion promotion;
    private long nowMs;

    /** A call in flight. */
    private record Call<T>(CompletableFuture<T> future, long deadlineMs, Consumer<T> done, Consumer<String> failed) {
        void finish() {
            T value;
            try {
                value = future.getNow(null);
            } catch (CompletionException | CancellationException e) {
                Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                failed.accept(Objects.requireNonNullElse(cause.getMessage(), cause.toString()));
                return;
            }
            done.accept(value);
        }
    }

    public Promoter(Uuid linkId, long promotionId, PromotionCalls calls) {
        this(linkId, promotionId, calls, PAGE_SIZE);
    }

    /** Creates a promoter that handles {@code pageSize} topics or partitions per call. */
    public Promoter(Uuid linkId, long promotionId, PromotionCalls calls, int pageSize) {
        this.linkId = linkId;
        this.promotionId = promotionId;
        this.calls = calls;
        this.pageSize = pageSize;
    }

    /** Returns the current activity or obstacle, for the operator. */
    public String waitingFor() {
        return waitingFor;
    }

    /**
     * Does all the work that is possible now. Call it when a call completes or the image changes, and at least every
     * 100 ms.
     */
    public void poll(ClusterImage latest, long timeMs) {
        Optional<MirrorLink> found = latest.mirrorLink(linkId);
        Optional<Promotion> current = found.flatMap(it -> it.promotion(promotionId));
        if (current.isEmpty()) {
            return;
        }
        image = latest;
        link = found.get();
        promotion = current.get();
        nowMs = timeMs;
        if (promotion.step() != step) {
            plan();
        }
        while (true) {
            if (pending.isPresent()) {
                Call<?> call = pending.get();
                boolean completed = call.future().isDone();
                if (!completed && nowMs < call.deadlineMs()) {
                    return;
                }
                pending = Optional.empty();
                if (completed) {
                    call.finish();
                } else {
                    call.failed().accept("the source did not respond in time");
                }
            } else if (stages.isEmpty() || nowMs < notBeforeMs || image.version() < neededVersion) {
                return;
            } else {
                stages.element().run();
            }
        }
    }

    /** Starts the promotion's current phase, and abandons any earlier work. */
    private void plan() {
        step = promotion.step();
        pending = Optional.empty();
        cursor = PartitionCursor.START;
        differences = new Differences();
        report.clear();
        report.addAll(promotion.report());
        stages.clear();
        stages.addAll(promotion.forced() ? forcedStages() : stages());
    }

    private List<Runnable> stages() {
        return switch (promotion.phase()) {
            case WAITING ->
                List.of(
                        () -> setStates(MirrorState.MIRRORING),
                        () -> pause(step == 0 ? 0 : BACKOFF_MS),
                        this::discover,
                        this::awaitInnerPromotions,
                        () -> compare(this::waitForPage),
                        this::discover,
                        () -> advance(Phase.FENCING));
            case FENCING ->
                List.of(
                        () -> setStates(MirrorState.STOPPING),
                        () -> compare(this::resumeCopying),
                        this::reportUncopiedTopics,
                        () -> advance(Phase.FINISHING));
            case FINISHING ->
                List.of(
                        this::finishOffsets,
                        () -> setStates(MirrorState.PROMOTED),
                        this::announce,
                        () -> advance(Phase.DONE));
            case DONE -> List.of();
        };
    }

    private List<Runnable> forcedStages() {
        return switch (promotion.phase()) {
            case WAITING -> List.of(this::awaitInnerPromotions, this::reportKnownLag, () -> advance(Phase.FENCING));
            case FENCING ->
                List.of(
                        () -> setStates(MirrorState.STOPPING),
                        this::collectDifferences,
                        this::reportUncopiedTopics,
                        () -> advance(Phase.FINISHING));
            case FINISHING ->
                List.of(
                        this::abortTransactions,
                        this::tryToFinishOffsets,
                        () -> setStates(MirrorState.PROMOTED),
                        this::announce,
                        () -> advance(Phase.DONE));
            case DONE -> List.of();
        };
    }

    // ---- stages; each one runs again until it calls nextStage

    private void pause(long delayMs) {
        notBeforeMs = nowMs + delayMs;
        nextStage();
    }

    private void discover() {
        if (link.paused()) {
            retry("the link is paused; run braid mirror resume " + link.name(), RETRY_MS);
        } else {
            call("reading the source's topics", calls.discover(), done -> nextStage());
        }
    }

    private void awaitInnerPromotions() {
        link.promotions().stream()
                .filter(inner -> !inner.done() && inner.id() != promotionId)
                .filter(inner -> promotion.scope().contains(inner.scope()))
                .findFirst()
                .ifPresentOrElse(
                        inner -> retry("the promotion of " + inner.scope().describe() + " must finish first", RETRY_MS),
                        this::nextStage);
    }

    private void setStates(MirrorState state) {
        List<TopicImage> page = cursor.topics(
                image,
                promotion.scope(),
                topic -> owns(topic) && topic.mirror().orElseThrow().state() != state,
                pageSize);
        if (page.isEmpty()) {
            nextStage();
            return;
        }
        if (state != MirrorState.MIRRORING) {
            waitingFor = state == MirrorState.STOPPING ? "stopping the copies" : "making the topics writable";
        }
        submit(
                new MirrorChange.SetTopicStates(
                        promotionId,
                        step,
                        state,
                        page.stream().map(TopicImage::id).toList()),
                () -> cursor = new PartitionCursor(page.get(page.size() - 1).name(), 0));
    }

    /**
     * Compares the next page with the source. It reads the copies first, so equal ends mean that the copy had all records
     * at the time when the source responded.
     */
    private void compare(Consumer<String> onObstacle) {
        forNextPage(
                false,
                (page, copies) -> await(
                        calls.sourceEnds(page, copies),
                        Long.MAX_VALUE,
                        ends -> {
                            Differences found = new Differences();
                            for (int i = 0; i < page.size(); i++) {
                                found.add(page.get(i), copies.get(i), ends.get(i));
                            }
                            if (found.obstacle().isEmpty()) {
                                waitingFor = "comparing the copies with the source";
                                cursor = PartitionCursor.after(page);
                            } else {
                                onObstacle.accept(found.obstacle());
                            }
                        },
                        error -> onObstacle.accept(error + "; if the source is lost, promote with --force")));
    }

    private void waitForPage(String obstacle) {
        retry(link.paused() ? "the link is paused; run braid mirror resume " + link.name() : obstacle, RETRY_MS);
    }

    private void resumeCopying(String obstacle) {
        waitingFor = obstacle;
        stages.clear();
        stages.add(() -> advance(Phase.WAITING));
    }

    private void collectDifferences() {
        if (cursor.partitions(image, promotion.scope(), this::owns, 1).isEmpty()) {
            List<String> lines = differences.report(sourceError, promotion.report());
            report.clear();
            report.addAll(lines);
            nextStage();
            return;
        }
        waitingFor = "comparing the copies with the source";
        forNextPage(false, (page, copies) -> {
            if (!sourceError.isEmpty()) {
                for (int i = 0; i < page.size(); i++) {
                    differences.add(page.get(i), copies.get(i));
                }
                cursor = PartitionCursor.after(page);
                return;
            }
            await(
                    calls.sourceEnds(page, copies),
                    nowMs + LOST_SOURCE_MS,
                    ends -> {
                        for (int i = 0; i < page.size(); i++) {
                            differences.add(page.get(i), copies.get(i), ends.get(i));
                        }
                        cursor = PartitionCursor.after(page);
                    },
                    error -> sourceError = error);
        });
    }

    /** Stores the lag that the fetchers know, because they forget it when the topics stop. */
    private void reportKnownLag() {
        call("reading the last known lag", calls.activity(), activity -> {
            report.clear();
            activity.partitions().stream()
                    .filter(one -> one.lagRecords() > 0 && promotion.scope().contains(one.topic()))
                    .limit(Differences.MAX_NAMED)
                    .forEach(one -> report.add(one.topic() + "-" + one.partition() + " lacked offsets "
                            + one.endOffset() + " to " + (one.sourceEndOffset() - 1)
                            + " when the source last responded"));
            nextStage();
        });
    }

    /** Reports the source's topics that never became copies, for example because a local topic has the name. */
    private void reportUncopiedTopics() {
        call("reading the link's notes", calls.activity(), activity -> {
            activity.driver().stream()
                    .flatMap(driver -> driver.notes().stream())
                    .filter(note ->
                            note.kind().equals("topic") && promotion.scope().contains(note.subject()))
                    .filter(note -> !note.subject().isEmpty()
                            && image.topic(note.subject()).filter(link::created).isEmpty())
                    .limit(Differences.MAX_NAMED)
                    .forEach(note -> report.add("the topic " + note.subject() + " was not copied: " + note.message()));
            nextStage();
        });
    }

    private void abortTransactions() {
        waitingFor = "aborting open transactions";
        forNextPage(true, (page, copies) -> cursor = PartitionCursor.after(page));
    }

    private void finishOffsets() {
        call("copying the last group offsets", calls.finishOffsets(promotion.scope()::contains), this::onOffsets);
    }

    private void tryToFinishOffsets() {
        Consumer<String> skip = error -> onOffsets(List.of("group offsets are as old as the link's last sync, so"
                + " consumers may read some records again: " + error));
        if (!sourceError.isEmpty() || link.paused()) {
            skip.accept(link.paused() ? "the link is paused" : "the source is unavailable");
        } else {
            waitingFor = "copying the last group offsets";
            await(calls.finishOffsets(promotion.scope()::contains), nowMs + LAST_OFFSETS_MS, this::onOffsets, skip);
        }
    }

    private void onOffsets(List<String> notes) {
        report.addAll(notes);
        nextStage();
    }

    /** Waits for the brokers, which reject producers until they see the promotion. A failure does not block it. */
    private void announce() {
        await(calls.announce(image), Long.MAX_VALUE, done -> nextStage(), error -> nextStage());
    }

    private void advance(Phase phase) {
        submit(new MirrorChange.AdvancePromotion(promotionId, step, phase, report), this::nextStage);
    }

    // ---- calls

    private boolean owns(TopicImage topic) {
        return link.mirrors(topic)
                && link.promotionOf(topic.name())
                        .filter(owner -> owner.id() == promotionId)
                        .isPresent();
    }

    /** Passes the next partitions and their copies to {@code action}, or ends the stage if none are left. */
    private void forNextPage(boolean abort, BiConsumer<List<Partition>, List<CopyEnd>> action) {
        List<Partition> page = cursor.partitions(image, promotion.scope(), this::owns, pageSize);
        if (page.isEmpty()) {
            nextStage();
        } else {
            await(
                    calls.copyEnds(image, page, abort),
                    Long.MAX_VALUE,
                    copies -> action.accept(page, copies),
                    error -> retry(error, RETRY_MS));
        }
    }

    private void submit(MirrorChange change, Runnable done) {
        await(
                calls.submit(new Command.Mirror(linkId, change)),
                Long.MAX_VALUE,
                result -> {
                    neededVersion = Math.max(neededVersion, result.version());
                    if (result.ok()) {
                        done.run();
                        return;
                    }
                    retry(result.message().isEmpty() ? result.error().message() : result.message(), BACKOFF_MS);
                    if (result.error() == Errors.INVALID_UPDATE_VERSION) {
                        plan();
                    }
                },
                error -> retry(error, BACKOFF_MS));
    }

    /** Awaits a call, and repeats the stage if it fails. The last failure stays visible while the call is repeated. */
    private <T> void call(String activity, CompletableFuture<T> future, Consumer<T> done) {
        if (!waitingFor.startsWith(activity)) {
            waitingFor = activity;
        }
        await(
                future,
                Long.MAX_VALUE,
                done,
                error -> retry(activity + ": " + error + "; if the source is lost, promote with --force", BACKOFF_MS));
    }

    private <T> void await(CompletableFuture<T> future, long deadlineMs, Consumer<T> done, Consumer<String> failed) {
        pending = Optional.of(new Call<>(future, deadlineMs, done, failed));
    }

    private void retry(String obstacle, long delayMs) {
        waitingFor = obstacle;
        notBeforeMs = nowMs + delayMs;
    }

    private void nextStage() {
        stages.remove();
        cursor = PartitionCursor.START;
    }
}
