package io.braid.broker.mirror.promote;

import static io.braid.broker.mirror.promote.Stages.BACKOFF_MS;
import static io.braid.broker.mirror.promote.Stages.NO_TIMEOUT;
import static io.braid.broker.mirror.promote.Stages.RETRY_MS;

import io.braid.broker.config.QueueDefaults;
import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import io.braid.broker.mirror.promote.PromotionCalls.SourceEnd;
import io.braid.broker.mirror.sync.SyncNote;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.link.MirrorState;
import io.braid.image.link.Promotion;
import io.braid.image.link.Promotion.Phase;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Carries one promotion through its phases, one page of topics at a time. The metadata holds the phase, and every phase
 * can be repeated from its start, so a new driver simply creates a new promoter. A pure core, owned by one thread.
 *
 * <p>An unforced promotion compares twice. The first comparison waits while the link copies. The second one runs after
 * the topics have stopped for a quiet period, so any lag reveals a producer. If a record, topic or group offset is missing
 * then, the topics return to copying.
 */
public final class Promoter {
    /** The interval of the comparisons during the quiet period. */
    private static final long QUIET_CHECK_MS = 1_000;
    /** How long a forced promotion waits for a source that may be lost. */
    private static final long LOST_SOURCE_MS = 5_000;
    /** How long a forced promotion waits for the last topics or offsets of a source that responds. */
    private static final long LAST_SYNC_MS = 60_000;

    /** How long a comparison waits for the link to delete the empty copies of deleted topics. */
    private static final long DELETION_MS = 2_000;
    /** A check that finds a gap is followed by a pause of this many times its duration, to spare the source. */
    private static final int IDLE_RATIO = 4;

    private static final long MAX_PAUSE_MS = 60_000;
    private static final int PAGE_SIZE = 2_000;
    private static final String IF_LOST = "; if the source is lost, promote with --force";

    private final Uuid linkId;
    private final long promotionId;
    private final PromotionCalls calls;
    private final int pageSize;

    private final long quietMs;
    private final Stages stages = new Stages();
    private final PromotionSelection selection;

    private int step = -1;
    private PromotionCursor cursor = PromotionCursor.START;
    private Differences differences = new Differences();
    private final List<String> report = new ArrayList<>();
    private Optional<LiveProducer> producer = Optional.empty();
    /** The notes of the last copy of the group offsets, if it was made after the topics stopped. */
    private Optional<List<SyncNote>> lastOffsets = Optional.empty();
    /** The reason why a forced promotion has given up on the source, or "". */
    private String sourceError = "";

    // The inputs of the current poll.
    private ClusterImage image = ClusterImage.EMPTY;
    private MirrorLink link;
    private Promotion promotion;

    /** @param quietMs the time for which the source must receive no record */
    public Promoter(Uuid linkId, long promotionId, PromotionCalls calls, long quietMs) {
        this(linkId, promotionId, calls, quietMs, PAGE_SIZE);
    }

    /** Creates a promoter that handles {@code pageSize} topics or partitions per call. */
    public Promoter(Uuid linkId, long promotionId, PromotionCalls calls, long quietMs, int pageSize) {
        this.linkId = linkId;
        this.promotionId = promotionId;
        this.calls = calls;
        this.pageSize = pageSize;
        this.quietMs = quietMs;
        this.selection = new PromotionSelection(calls, stages, pageSize);
    }

    /** Returns the current activity or obstacle, for the operator. */
    public String waitingFor() {
        return stages.waitingFor();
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
        selection.follow(image, link, promotion);
        if (promotion.step() != step) {
            stages.cancelDelay();
            plan();
        }
        stages.run(image.version(), timeMs);
    }

    /** Starts the promotion's current phase, and abandons any earlier work. */
    private void plan() {
        step = promotion.step();
        lastOffsets = lastOffsets.filter(notes -> promotion.phase() == Phase.FINISHING);
        cursor = PromotionCursor.START;
        differences = new Differences();
        report.clear();
        report.addAll(promotion.report());
        stages.replace(promotion.forced() ? forcedStages() : stages());
    }

    private List<Runnable> stages() {
        return switch (promotion.phase()) {
            case WAITING ->
                List.of(
                        () -> setStates(MirrorState.MIRRORING),
                        () -> stages.nextAfter(step == 0 ? 0 : BACKOFF_MS),
                        () -> producer.ifPresentOrElse(live -> live.awaitQuiet(calls, stages, quietMs), stages::next),
                        this::awaitInnerPromotions,
                        () -> selection.watchSource(NO_TIMEOUT, error -> {}),
                        this::checkTopics,
                        selection::addUnsettled,
                        this::compare,
                        this::checkOffsets,
                        this::awaitInnerPromotions,
                        () -> advance(Phase.FENCING));
            case FENCING ->
                List.of(
                        () -> setStates(MirrorState.STOPPING),
                        () -> keepQuietUntil(stages.nowMs() + quietMs),
                        this::checkTopics,
                        this::checkOffsets,
                        () -> selection.addSourceChanges(NO_TIMEOUT),
                        this::compare,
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
            case WAITING ->
                List.of(
                        this::awaitInnerPromotions,
                        this::reportKnownLag,
                        () -> selection.watchSource(LOST_SOURCE_MS, error -> sourceError = error),
                        () -> select(selection::addUnsettled),
                        () -> advance(Phase.FENCING));
            case FENCING ->
                List.of(
                        () -> setStates(MirrorState.STOPPING),
                        () -> select(() -> selection.addSourceChanges(LOST_SOURCE_MS)),
                        this::collectDifferences,
                        this::tryToDiscover,
                        this::reportUncopied,
                        () -> advance(Phase.FINISHING));
            case FINISHING ->
                List.of(
                        selection::selectWithoutSource,
                        this::abortTransactions,
                        this::tryToFinishOffsets,
                        this::keepCopiedJobs,
                        () -> setStates(MirrorState.PROMOTED),
                        this::announce,
                        () -> advance(Phase.DONE));
            case DONE -> List.of();
        };
    }

    // ---- stages; each one runs again until it calls nextStage

    /** Waits out the quiet period. A small promotion compares in between, so that a producer stalls the copies only briefly. */
    private void keepQuietUntil(long endMs) {
        long leftMs = endMs - stages.nowMs();
        stages.show("checking that no producer writes at the source");
        if (leftMs > 0) {
            stages.nextAfter(Math.min(leftMs, QUIET_CHECK_MS));
        } else {
            stages.next();
        }
        if (leftMs > QUIET_CHECK_MS) {
            stages.prepend(List.of(
                    () -> selection.addSourceChanges(NO_TIMEOUT),
                    selection.fitsOnePage() ? this::compare : stages::next,
                    () -> keepQuietUntil(endMs)));
        }
    }

    private void checkTopics() {
        if (link.paused()) {
            onObstacle(pausedObstacle(), RETRY_MS);
            return;
        }
        check(
                "reading the source's topics",
                calls.discover(),
                gap -> gap.subject().isEmpty()
                        || gap.kind() == SyncNote.Kind.SCHEMA
                        || (promotion.scope().contains(gap.subject()) && link.selects(gap.subject())),
                notes -> {});
    }

    private void checkOffsets() {
        check(
                "copying the last group offsets",
                calls.finishOffsets(promotion.scope()::contains),
                gap -> true,
                notes -> lastOffsets = Optional.of(notes));
    }

    /** Ends the stage unless the call fails or reports a gap that concerns this promotion. */
    private void check(
            String activity,
            CompletableFuture<List<SyncNote>> call,
            Predicate<SyncNote> concerns,
            Consumer<List<SyncNote>> done) {
        long startMs = stages.nowMs();
        stages.show(activity);
        stages.await(
                call,
                notes -> {
                    List<SyncNote> gaps = notes.stream()
                            .filter(SyncNote::gap)
                            .filter(concerns)
                            .toList();
                    if (gaps.isEmpty()) {
                        done.accept(notes);
                        nextStage();
                    } else {
                        onObstacle(
                                activity + ": " + gaps.get(0).text()
                                        + (gaps.size() > 1 ? " (and " + (gaps.size() - 1) + " more)" : "")
                                        + "; to go without, wait for zero lag and promote with --force",
                                Math.max(BACKOFF_MS, Math.min(MAX_PAUSE_MS, IDLE_RATIO * (stages.nowMs() - startMs))));
                    }
                },
                error -> onObstacle(activity + ": " + error + IF_LOST, BACKOFF_MS));
    }

    private void awaitInnerPromotions() {
        link.promotionWithin(promotion)
                .ifPresentOrElse(
                        inner -> stages.retry(
                                "the promotion of " + inner.scope().describe() + " must finish first", RETRY_MS),
                        this::nextStage);
    }

    private void setStates(MirrorState state) {
        Predicate<TopicImage> differs =
                topic -> link.mirrors(topic) && topic.mirror().orElseThrow().state() != state;
        if (!image.hasTopicWithShape(promotion.scope(), differs)) {
            nextStage();
            return;
        }
        if (state != MirrorState.MIRRORING) {
            stages.show(state == MirrorState.STOPPING ? "stopping the copies" : "making the topics writable");
        }
        if (link.promotionWithin(promotion).isEmpty()) {
            submit(new MirrorChange.SetAllStates(promotionId, step, state), this::nextStage);
            return;
        }
        List<TopicImage> page = cursor.topics(image, promotion.scope(), differs.and(selection::owns), pageSize);
        if (page.isEmpty()) {
            nextStage();
            return;
        }
        submit(
                new MirrorChange.SetTopicStates(
                        promotionId,
                        step,
                        state,
                        page.stream().map(TopicImage::id).toList()),
                () -> cursor = new PromotionCursor(page.get(page.size() - 1).name(), 0));
    }

    /**
     * Compares the next page with the source. It reads the copies first, so equal ends mean that the copy had all records
     * at the time when the source responded.
     */
    private void compare() {
        forNextPage(
                false,
                (page, copies) -> stages.await(
                        calls.sourceEnds(page, copies),
                        ends -> onEnds(page, copies, ends),
                        error -> onObstacle(error + IF_LOST, RETRY_MS)));
    }

    private void onEnds(List<Partition> page, List<CopyEnd> copies, List<SourceEnd> ends) {
        Differences found = new Differences();
        Map<Partition, CopyEnd> orphans = new LinkedHashMap<>();
        for (int i = 0; i < page.size(); i++) {
            if (ends.get(i).equals(SourceEnd.MISSING)) {
                orphans.put(page.get(i), copies.get(i));
            } else {
                found.add(page.get(i), copies.get(i), ends.get(i));
            }
        }
        boolean stopped = promotion.phase() == Phase.FENCING;
        if (stopped && found.firstLagging().isPresent()) {
            producer = found.firstLagging().map(LiveProducer::new);
            onObstacle(producer.orElseThrow().obstacle(), RETRY_MS);
        } else if (!found.obstacle().isEmpty()) {
            onObstacle(obstacleWith(orphans, found), RETRY_MS);
        } else if (stopped && !orphans.isEmpty()) {
            stages.prepend(List.of(this::checkTopics, () -> {
                stages.next();
                awaitDeletion(orphans, page, stages.nowMs() + DELETION_MS);
            }));
        } else {
            awaitDeletion(orphans, page, stages.nowMs() + DELETION_MS);
        }
    }

    /**
     * Continues after a page once the link has deleted its orphans, as it does if they are empty. Repeating the page instead would
     * never end while the source keeps deleting topics.
     */
    private void awaitDeletion(Map<Partition, CopyEnd> orphans, List<Partition> page, long deadlineMs) {
        String obstacle = obstacleWith(orphans, new Differences());
        if (obstacle.isEmpty()) {
            stages.show("comparing the copies with the source");
            cursor = PromotionCursor.after(page);
        } else if (stages.nowMs() >= deadlineMs) {
            onObstacle(obstacle, RETRY_MS);
        } else {
            stages.retry(stages.waitingFor(), RETRY_MS);
            stages.prepend(List.of(() -> {
                stages.next();
                awaitDeletion(orphans, page, deadlineMs);
            }));
        }
    }

    /** Adds the orphans that still exist to the differences, and returns the most serious obstacle, or "". */
    private String obstacleWith(Map<Partition, CopyEnd> orphans, Differences found) {
        orphans.forEach((partition, copy) -> {
            if (image.topic(partition.topic().id()).filter(selection::owns).isPresent()) {
                found.add(partition, copy, SourceEnd.MISSING);
            }
        });
        return found.obstacle();
    }

    /** Repeats the stage after a delay, or returns stopped topics to copying. */
    private void onObstacle(String obstacle, long delayMs) {
        boolean stopped = promotion.phase() == Phase.FENCING;
        stages.retry(link.paused() ? pausedObstacle() : obstacle, stopped ? 0 : delayMs);
        if (stopped) {
            stages.replace(List.of(() -> advance(Phase.WAITING)));
        }
    }

    private String pausedObstacle() {
        return "the link is paused; run braid mirror resume " + link.name();
    }

    private void select(Runnable withSource) {
        if (sourceError.isEmpty()) {
            withSource.run();
        } else {
            selection.selectWithoutSource();
        }
    }

    private void collectDifferences() {
        if (selection.page(cursor).isEmpty()) {
            List<String> lines = differences.report(sourceError, promotion.report());
            report.clear();
            report.addAll(lines);
            nextStage();
            return;
        }
        stages.show("comparing the copies with the source");
        forNextPage(false, (page, copies) -> {
            if (!sourceError.isEmpty()) {
                for (int i = 0; i < page.size(); i++) {
                    differences.add(page.get(i), copies.get(i));
                }
                cursor = PromotionCursor.after(page);
                return;
            }
            stages.await(
                    calls.sourceEnds(page, copies),
                    LOST_SOURCE_MS,
                    ends -> {
                        for (int i = 0; i < page.size(); i++) {
                            differences.add(page.get(i), copies.get(i), ends.get(i));
                        }
                        cursor = PromotionCursor.after(page);
                    },
                    error -> {
                        sourceError = error;
                        stages.prepend(List.of(selection::selectWithoutSource));
                    });
        });
    }

    /** Renews the notes, so that they name the topics and partitions that the source has just created. */
    private void tryToDiscover() {
        Consumer<String> skip = reason -> {
            report.add("new topics and partitions may be missing, because they could not be compared: " + reason);
            nextStage();
        };
        if (!sourceError.isEmpty()) {
            nextStage();
        } else if (link.paused()) {
            skip.accept("the link is paused");
        } else {
            stages.await(calls.discover(), LAST_SYNC_MS, this::reportOutdatedCopies, skip);
        }
    }

    /** Reports the copies that stopped before they could follow a change, because comparisons cover only local partitions. */
    private void reportOutdatedCopies(List<SyncNote> gaps) {
        gaps.stream()
                .filter(gap -> gap.kind() != SyncNote.Kind.SCHEMA)
                .map(SyncNote::subject)
                .filter(name -> image.topic(name).filter(selection::owns).isPresent())
                .limit(Differences.MAX_NAMED)
                .forEach(name ->
                        report.add("the topic " + name + " lacks partitions or settings that it has at the source"));
        nextStage();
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

    /** Reports the source's topics and schemas that were not copied, for example because a local topic has the name. */
    private void reportUncopied() {
        call("reading the link's notes", calls.activity(), activity -> {
            activity.driver().stream()
                    .flatMap(driver -> driver.notes().stream())
                    .filter(note ->
                            note.kind().equals("topic") && promotion.scope().contains(note.subject()))
                    .filter(note -> !note.subject().isEmpty()
                            && image.topic(note.subject())
                                    .filter(topic -> link.created(topic) || topic.isView())
                                    .isEmpty())
                    .limit(Differences.MAX_NAMED)
                    .forEach(note -> report.add("the topic " + note.subject() + " was not copied: " + note.message()));
            activity.driver().stream()
                    .flatMap(driver -> driver.notes().stream())
                    .filter(note -> note.kind().equals(SyncNote.Kind.SCHEMA.label()))
                    .limit(Differences.MAX_NAMED)
                    .forEach(note ->
                            report.add(new SyncNote(SyncNote.Kind.SCHEMA, note.subject(), note.message(), "").text()));
            if ((link.paused() || !sourceError.isEmpty()) && image.schemas().bytesOf(link.schemaOwner()) > 0) {
                report.add(
                        "the source's newest schemas may be missing; if a consumer finds an unknown id, import its schema");
            }
            nextStage();
        });
    }

    private void abortTransactions() {
        stages.show("aborting open transactions");
        forNextPage(true, (page, copies) -> cursor = PromotionCursor.after(page));
    }

    /** Copies the offsets again after a change of drivers, because earlier releases copy them only in this phase. */
    private void finishOffsets() {
        lastOffsets.ifPresentOrElse(
                this::onOffsets,
                () -> call(
                        "copying the last group offsets",
                        calls.finishOffsets(promotion.scope()::contains),
                        this::onOffsets));
    }

    private void tryToFinishOffsets() {
        Consumer<String> skip = error -> {
            report.add("group offsets are as old as the link's last sync, so consumers may read some records again: "
                    + error);
            nextStage();
        };
        if (!sourceError.isEmpty() || link.paused()) {
            skip.accept(link.paused() ? "the link is paused" : "the source is unavailable");
        } else {
            stages.show("copying the last group offsets");
            stages.await(calls.finishOffsets(promotion.scope()::contains), LAST_SYNC_MS, this::onOffsets, skip);
        }
    }

    /** Makes share groups without a position start at the first copied record. */
    private void keepCopiedJobs() {
        ConfigChange change = QueueDefaults.forFailover(promotion.scope());
        call(
                "setting the start of share groups",
                calls.submit(new Command.AlterConfigs(List.of(change), false)),
                result -> {
                    if (result.error().exception() instanceof RetriableException) {
                        stages.retry(result.error().message(), BACKOFF_MS);
                        return;
                    }
                    if (!result.ok() || !result.items().stream().allMatch(CommandResult.Item::ok)) {
                        report.add(
                                "share groups skip the copied records unless you set share.auto.offset.reset=earliest, because the metadata is full");
                    }
                    nextStage();
                });
    }

    private void onOffsets(List<SyncNote> notes) {
        notes.forEach(note -> report.add(note.text()));
        nextStage();
    }

    /** Waits for the brokers, which reject producers until they see the promotion. A failure does not block it. */
    private void announce() {
        stages.await(calls.announce(image), done -> nextStage(), error -> nextStage());
    }

    private void advance(Phase phase) {
        submit(new MirrorChange.AdvancePromotion(promotionId, step, phase, report), this::nextStage);
    }

    // ---- calls

    /** Passes the next partitions and their copies to {@code action}, or ends the stage if none are left. */
    private void forNextPage(boolean abort, BiConsumer<List<Partition>, List<CopyEnd>> action) {
        List<Partition> page = selection.page(cursor);
        if (page.isEmpty()) {
            nextStage();
        } else {
            stages.await(
                    calls.copyEnds(image, page, abort),
                    copies -> action.accept(page, copies),
                    error -> stages.retry(error, RETRY_MS));
        }
    }

    private void submit(MirrorChange change, Runnable done) {
        stages.await(
                calls.submit(new Command.Mirror(linkId, change)),
                result -> {
                    stages.requireVersion(result.version());
                    if (result.ok()) {
                        done.run();
                        return;
                    }
                    stages.retry(result.message().isEmpty() ? result.error().message() : result.message(), BACKOFF_MS);
                    if (result.error() == Errors.INVALID_UPDATE_VERSION) {
                        plan();
                    }
                },
                error -> stages.retry(error, BACKOFF_MS));
    }

    /** Awaits a call, and repeats the stage if it fails. The last failure stays visible while the call is repeated. */
    private <T> void call(String activity, CompletableFuture<T> future, Consumer<T> done) {
        stages.show(activity);
        stages.await(future, done, error -> stages.retry(activity + ": " + error + IF_LOST, BACKOFF_MS));
    }

    private void nextStage() {
        stages.next();
        cursor = PromotionCursor.START;
    }
}
