package io.braid.broker.mirror.sync;

import io.braid.broker.mirror.source.AdminResponses;
import io.braid.broker.mirror.source.PermittedLogins;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.image.MirrorLink;
import io.braid.image.link.MirrorSource;
import io.braid.protocol.text.ControlCharacters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules a link's rounds, and keeps its connection to the source and its status. Owned by the sync thread, except
 * for {@link #status}.
 */
final class SyncRounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SyncRounds.class);

    private static final long INTERVAL_MS = 1_000;
    private static final long ACCESS_INTERVAL_MS = 5_000;

    /** A round that reads everything is followed by a pause of this many times its duration, to spare the source. */
    private static final int IDLE_RATIO = 4;

    private static final long MAX_PAUSE_MS = 60_000;

    /** The intervals of complete rounds for a catalog that reads by change: always, and when retries overflowed. */
    private static final long COMPLETE_INTERVAL_MS = TimeUnit.HOURS.toMillis(6);

    private static final long OVERFLOW_INTERVAL_MS = 60_000;

    /** The search for late records uses at most 5% of the time, and backs off from a source that was shut down. */
    private static final int LATE_IDLE_RATIO = 20;

    private static final long MAX_LATE_PAUSE_MS = TimeUnit.MINUTES.toMillis(10);

    /** The extra rounds before a promotion, which suffice for all erasures that a source can hold. */
    private static final int MAX_ERASURE_ROUNDS = 64;

    /** The clients of a source, with the parts of the link that they depend on. */
    private record Source(MirrorSource address, List<String> prefixes, Admin admin, SourceCatalog catalog) {}

    private final LocalLink local;
    private final SourceCatalog.Factory catalogs;
    private final PermittedLogins logins;
    private final TopicSync topics;
    private final OffsetSync offsets;
    private final AccessSync access;
    private final SchemaSync schemas;
    private final ErasureSync erasures;
    private final LateRecords late;
    private final Schedule topicRounds;
    private final Schedule offsetRounds;
    private final Schedule accessRounds;
    private final List<Schedule> schedules;
    private final AdminResponses responses = AdminResponses.ofHeap();
    private Source source;
    private boolean released;
    private long lateDueMs = Long.MIN_VALUE;
    private volatile SyncStatus status = SyncStatus.STARTING;
    /** The status once all topics are promoted, when only late records matter. */
    private volatile SyncStatus finishedStatus = SyncStatus.STARTING;

    SyncRounds(LocalLink local, LinkSyncs broker, SourceCatalog.Factory catalogs, PermittedLogins logins) {
        this.local = local;
        this.catalogs = catalogs;
        this.logins = logins;
        OffsetTarget target = new ClusterOffsets(broker.node());
        CopyContents contents = new CopyContents(local.id(), broker.ends(), target::ranges);
        topics = new TopicSync(local, broker.discovery(), new Orphans(local, contents, broker.settings()));
        offsets = new OffsetSync(local, target, local.runtime()::steadyMs);
        access = new AccessSync(local, broker.access());
        schemas = new SchemaSync(local, broker.node().schemaQuota());
        erasures = new ErasureSync(local, broker.node().eraseDelayMs());
        late = new LateRecords(local, target);
        topicRounds = new Schedule(INTERVAL_MS, this::syncTopics);
        offsetRounds = new Schedule(INTERVAL_MS, this::syncOffsets);
        accessRounds = new Schedule(ACCESS_INTERVAL_MS, this::syncAccess);
        schedules = List.of(topicRounds, offsetRounds, accessRounds);
    }

    SyncStatus status() {
        return isFinished() ? finishedStatus : status;
    }

    private boolean isFinished() {
        return local.image().mirrorLink(local.id()).map(MirrorLink::finished).orElse(true);
    }

    /** Runs the most overdue round, if any, and returns the time until the next one, in milliseconds. */
    long poll() {
        Optional<MirrorLink> link = local.image().mirrorLink(local.id());
        boolean watches =
                link.filter(one -> !one.paused() && LateRecords.watches(one)).isPresent();
        if (link.isEmpty() || link.get().finished()) {
            releaseClaims();
            if (watches) {
                findLateRecords();
            } else {
                disconnect();
            }
            return INTERVAL_MS;
        }
        if (link.get().paused()) {
            disconnect();
            return INTERVAL_MS;
        }
        released = false;
        if (source != null && !isCurrent(link.get())) {
            disconnect();
        }
        if (watches && topicRounds.error.isEmpty()) {
            findLateRecords();
        }
        Schedule next = Collections.min(schedules, Comparator.comparingLong(each -> each.dueMs));
        long waitMs = next.dueMs - local.runtime().monotonicMs();
        if (waitMs > 0) {
            return Math.min(waitMs, INTERVAL_MS);
        }
        try {
            next.run();
        } catch (SyncException e) {
            LOG.debug("event=mirror_sync_retry link={}", link.get().name(), e); // the status has the reason
        }
        return 0;
    }

    /** A failure is no problem of the link, because operators shut the source down after a migration. */
    private void findLateRecords() {
        long startMs = local.runtime().monotonicMs();
        if (startMs < lateDueMs) {
            return;
        }
        long pauseMs = MAX_PAUSE_MS;
        try {
            Admin admin = connect().admin();
            MirrorLink link = local.link();
            // A listing with the link's own catalog would consume the changes that its rounds need.
            pauseMs = late.run(admin, () -> catalogs.open(link, logins.settingsOf(link.source()), admin));
        } catch (RuntimeException e) {
            LOG.debug("event=mirror_late_records_unchecked", e);
            if (isFinished()) {
                disconnect();
            }
        }
        long nowMs = local.runtime().monotonicMs();
        lateDueMs = nowMs + Math.max(pauseMs, Math.min(MAX_LATE_PAUSE_MS, LATE_IDLE_RATIO * (nowMs - startMs)));
        finishedStatus =
                new SyncStatus(-1, -1, "", late.notes().list(), late.notes().omitted());
    }

    List<SyncNote> discover() {
        topicRounds.run();
        for (int i = 0; i < MAX_ERASURE_ROUNDS && erasures.isBehind(); i++) {
            topicRounds.run();
        }
        accessRounds.run();
        List<SyncNote> gaps = new ArrayList<>(topics.notes().gaps());
        if (topics.notes().hasDroppedGaps()) {
            gaps.add(new SyncNote(SyncNote.Kind.TOPIC, "", "more than " + SyncNotes.MAX_GAPS + " were not copied", "")
                    .asGap());
        }
        gaps.addAll(schemas.notes().gaps());
        return gaps;
    }

    List<SyncNote> finishOffsets(Predicate<String> selected) {
        return offsets.finish(connect().catalog(), selected);
    }

    private boolean syncTopics() {
        if (topicRounds.isCompleteRoundDue(topics.needsCompleteRound())) {
            topics.reset();
        }
        SourceCatalog catalog = connect().catalog();
        boolean complete = topics.run(catalog);
        erasures.run(catalog);
        schemas.run(catalog);
        return complete;
    }

    private boolean syncOffsets() {
        if (offsetRounds.isCompleteRoundDue(offsets.needsCompleteRound())) {
            offsets.reset();
        }
        return offsets.run(connect().catalog());
    }

    private boolean syncAccess() {
        access.run(connect().admin());
        return true;
    }

    /** Returns the clients, after checking that the address still leads to the link's cluster. */
    private Source connect() {
        MirrorLink link = local.link();
        if (source == null || !isCurrent(link)) {
            disconnect();
            SourceSettings settings = logins.settingsOf(link.source());
            Admin admin = settings.newAdmin(link.name(), responses);
            try {
                source = new Source(link.source(), link.prefixes(), admin, catalogs.open(link, settings, admin));
            } catch (RuntimeException e) {
                admin.close(Duration.ZERO);
                throw e;
            }
        }
        String clusterId = SourceCalls.await(
                "describe the cluster",
                source.admin().describeCluster().clusterId().thenApply(String::valueOf));
        if (!clusterId.equals(link.source().clusterId())) {
            throw new SyncException("the source's address now leads to the cluster " + clusterId + " instead of "
                    + link.source().clusterId() + "; correct it with braid mirror alter " + link.name());
        }
        return source;
    }

    private boolean isCurrent(MirrorLink link) {
        return source.address().equals(link.source()) && source.prefixes().equals(link.prefixes());
    }

    private void disconnect() {
        if (source != null) {
            Source closing = source;
            source = null;
            topics.reset();
            offsets.reset();
            schedules.forEach(each -> each.dueMs = local.runtime().monotonicMs());
            closing.catalog().close();
            closing.admin().close(Duration.ZERO);
        }
    }

    private void releaseClaims() {
        try {
            if (!released) {
                Claims.releaseUnused(local.image()).forEach(local::submit);
                released = true;
            }
        } catch (SyncException e) {
            LOG.debug("event=mirror_claims_kept", e); // the next link that ends releases them
        }
    }

    private void publish() {
        List<SyncNotes> all = List.of(
                late.notes(),
                topics.notes(),
                topics.ruleNotes(),
                offsets.notes(),
                access.notes(),
                schemas.notes(),
                erasures.notes());
        String error = schedules.stream()
                .map(each -> each.error)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElse("");
        String link = local.image().mirrorLink(local.id()).map(MirrorLink::name).orElse("");
        if (!error.isEmpty()
                && status.error().isEmpty()
                && !Thread.currentThread().isInterrupted()) {
            LOG.warn("event=mirror_sync_failed link={} reason=\"{}\"", link, ControlCharacters.escape(error));
        } else if (error.isEmpty() && !status.error().isEmpty()) {
            LOG.info("event=mirror_sync_resumed link={}", link);
        }
        status = new SyncStatus(
                topicRounds.syncedMs,
                offsetRounds.syncedMs,
                error,
                all.stream()
                        .flatMap(notes -> notes.list().stream())
                        .sorted(Comparator.comparing(SyncNote::kind))
                        .toList(),
                all.stream().mapToLong(SyncNotes::omitted).sum());
    }

    /** Converts a failure to one whose message can be shown. Other messages of Kafka's client may quote a setting. */
    SyncException explained(RuntimeException failure) {
        Optional<String> rejection = responses.takeRejection();
        if (rejection.isPresent()) {
            return new SyncException(rejection.get(), failure);
        }
        if (failure instanceof SyncException explained) {
            return explained;
        }
        if (failure.getCause() instanceof ConfigException) {
            return new SyncException("cannot connect to the source, because none of its addresses resolves", failure);
        }
        return new SyncException("cannot read the source: " + failure, failure);
    }

    @Override
    public void close() {
        disconnect();
        if (isFinished()) {
            releaseClaims();
        }
    }

    /** The timing and outcome of one kind of round. */
    private final class Schedule {
        private final long intervalMs;

        /** Runs a round, and returns whether it read everything. */
        private final BooleanSupplier round;

        private long dueMs = local.runtime().monotonicMs();
        private long completeMs = dueMs;
        private boolean readsByChange;
        private long syncedMs = -1;
        private String error = "";

        Schedule(long intervalMs, BooleanSupplier round) {
            this.intervalMs = intervalMs;
            this.round = round;
        }

        boolean isCompleteRoundDue(boolean overflowed) {
            return local.runtime().monotonicMs() - completeMs
                    >= (overflowed ? OVERFLOW_INTERVAL_MS : COMPLETE_INTERVAL_MS);
        }

        void run() {
            long startMs = local.runtime().monotonicMs();
            long wallMs = local.runtime().wallMs();
            long pauseMs = intervalMs;
            try {
                boolean complete = round.getAsBoolean();
                // The first round also connects and creates topics, so its duration says little about the next.
                if (complete && syncedMs >= 0 && !readsByChange) {
                    pauseMs = Math.max(
                            intervalMs,
                            Math.min(MAX_PAUSE_MS, IDLE_RATIO * (local.runtime().monotonicMs() - startMs)));
                }
                readsByChange |= !complete;
                completeMs = complete ? local.runtime().monotonicMs() : completeMs;
                syncedMs = wallMs;
                error = "";
            } catch (RuntimeException e) {
                SyncException explained = explained(e);
                error = SyncNotes.cut(explained.getMessage());
                throw explained;
            } finally {
                dueMs = local.runtime().monotonicMs() + pauseMs;
                publish();
            }
        }
    }
}
