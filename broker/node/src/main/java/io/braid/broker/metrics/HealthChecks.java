package io.braid.broker.metrics;

import io.braid.broker.config.key.CoordinatorKeys;
import io.braid.broker.config.key.MemoryKeys;
import io.braid.broker.operator.Alert;
import io.braid.broker.operator.CertificateIssues;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.SimilarIssues;
import io.braid.broker.view.SkippedRecords;
import io.braid.image.RetentionPause;
import io.braid.image.TopicLimits;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * Evaluates the alert rules that concern a single broker, on the same meters and with the same thresholds as
 * Prometheus. A condition is reported as soon as it holds; only trends and dead bytes must last as long as their rules
 * require. Thread-safe.
 */
public final class HealthChecks {
    /** The interval at which to call {@link #sample}. */
    public static final long SAMPLE_INTERVAL_MS = 60_000;

    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long RATE_WINDOW_MS = 5 * MINUTE_MS;
    private static final long TREND_MS = 15 * MINUTE_MS;
    private static final List<String> PREFIX_QUOTAS =
            List.of(TopicLimits.TOPICS, TopicLimits.PARTITIONS, TopicLimits.STORED_BYTES);

    private final MeterRegistry registry;
    private final String broker;
    private final BooleanSupplier coordinatorsNearlyFull;
    private final LongSupplier clockMs;
    private final MeterHistory history = new MeterHistory(); // guarded by this

    /**
     * @param coordinatorsNearlyFull also true if other state has taken part of the coordinators' budget
     * @param clockMs a monotonic clock
     */
    HealthChecks(MeterRegistry registry, int brokerId, BooleanSupplier coordinatorsNearlyFull, LongSupplier clockMs) {
        this.registry = registry;
        this.broker = "broker " + brokerId;
        this.coordinatorsNearlyFull = coordinatorsNearlyFull;
        this.clockMs = clockMs;
    }

    /** Stores the current values for the checks that compare them over time. */
    public void sample() {
        evaluate(true);
    }

    /** Returns the current problems. */
    public List<HealthIssue> issues() {
        return evaluate(false);
    }

    private synchronized List<HealthIssue> evaluate(boolean sample) {
        Evaluation checks = new Evaluation();
        history.evaluate(clockMs.getAsLong(), sample, () -> {
            checks.consumers();
            checks.fetchSessions();
            checks.skippedRecords();
            checks.queues();
            checks.requests();
            checks.disks();
            checks.logs();
            checks.state();
            checks.coordinators();
            checks.mirrors();
            checks.archives();
            checks.erasures();
            checks.certificates();
            checks.tokenKeys();
            checks.process();
        });
        return checks.issues.values().stream()
                .map(SimilarIssues::first)
                .flatMap(List::stream)
                .toList();
    }

    private static String percent(double ratio) {
        return Math.round(100 * ratio) + "%";
    }

    private static String count(double number) {
        return String.format(Locale.ROOT, "%,d", (long) number);
    }

    /** One pass over all checks. */
    private final class Evaluation {
        private final MeterValues meters = new MeterValues(registry);
        private final Map<Alert, List<HealthIssue>> issues = new EnumMap<>(Alert.class);

        /** Reports a problem of this broker. */
        private void report(Alert alert, String message, String action) {
            report(alert, broker, message, action);
        }

        private void report(Alert alert, String subject, String message, String action) {
            report(alert, alert.issue(subject, message, action));
        }

        private void report(Alert alert, HealthIssue issue) {
            issues.computeIfAbsent(alert, none -> new ArrayList<>()).add(issue);
        }

        private double increase(Metric counter, long windowMs) {
            return history.increase(counter.meter(), meters.sum(counter), windowMs);
        }

        /** Returns a tag's values in the series of a counter that have grown in a window. */
        private List<String> grown(Metric counter, String tag, long windowMs) {
            return meters.all(counter).stream()
                    .filter(meter -> hasGrown(meter, windowMs))
                    .map(meter -> meter.getId().getTag(tag))
                    .toList();
        }

        private boolean hasGrown(Meter counter, long windowMs) {
            return history.increase(counter.getId().toString(), MeterValues.value(counter), windowMs) > 0;
        }

        /** Returns a tag's values in the series of a gauge that are above 0. */
        private List<String> raised(Metric gauge, String tag) {
            return meters.all(gauge).stream()
                    .filter(meter -> MeterValues.value(meter) > 0)
                    .map(meter -> meter.getId().getTag(tag))
                    .toList();
        }

        void consumers() {
            for (Meter meter : meters.all(Metric.GROUP_LAG)) {
                String key = meter.getId().toString();
                double lag = MeterValues.value(meter);
                boolean grows = lag > 10_000 && history.slope(key, lag, 10 * MINUTE_MS) > 0;
                if (history.lasts(key + " grows", grows, TREND_MS)) {
                    report(
                            Alert.GROUP_LAG_GROWS,
                            "group " + meter.getId().getTag("group"),
                            "the group's lag on one topic has grown for 15 minutes, to " + count(lag) + " records",
                            "check the group for rebalances and slow members, and add consumers");
                }
            }
            double openSeconds = meters.sum(Metric.TRANSACTION_AGE);
            if (openSeconds > 300) {
                report(
                        Alert.TRANSACTION_OPEN,
                        "a transaction has been open for " + count(openSeconds / 60)
                                + " minutes, and read_committed consumers cannot read past it",
                        "find it with braid transactions list --state Ongoing, and abort it if its producer is stuck");
            }
        }

        void fetchSessions() {
            for (String setting : grown(Metric.FETCH_SESSIONS_REJECTED, "setting", RATE_WINDOW_MS)) {
                boolean heap = MemoryKeys.FETCH_SESSION_HEAP_PERCENT.name().equals(setting);
                report(
                        Alert.FETCH_SESSIONS_REJECTED,
                        "fetch sessions did not fit in the last 5 minutes, so their consumers are slow",
                        "raise " + (heap ? "the heap or " : "") + setting);
            }
        }

        void skippedRecords() {
            for (String label : grown(Metric.FETCH_INCOMPLETE, "cause", HOUR_MS)) {
                SkippedRecords.Cause cause = SkippedRecords.Cause.valueOf(label.toUpperCase(Locale.ROOT));
                report(
                        Alert.RECORDS_SKIPPED,
                        "in the last hour, " + cause.problem,
                        "find event=records_skipped in the broker's log, and " + cause.fix);
            }
        }

        void queues() {
            Map<String, Double> delayed = byGroup(Metric.QUEUE_DELAYED);
            byGroup(Metric.QUEUE_BACKLOG).forEach((group, backlog) -> {
                double due = backlog - delayed.getOrDefault(group, 0.0);
                boolean grows = due > 10_000 && history.slope("backlog " + group, due, 10 * MINUTE_MS) > 0;
                if (history.lasts("growing backlog " + group, grows, TREND_MS)) {
                    report(
                            Alert.QUEUE_BACKLOG_GROWS,
                            "group " + group,
                            "the backlog on " + broker + " has grown for 15 minutes, to " + count(due) + " records",
                            "look for stuck keys with braid queues describe, and add workers");
                }
            });
            Map<String, Double> problems = byGroup(Metric.QUEUE_PROBLEMS);
            Map<String, Double> pendingLetters = byGroup(Metric.QUEUE_PENDING_DEAD_LETTERS);
            problems.forEach((group, queues) -> {
                if (queues > 0 && pendingLetters.getOrDefault(group, 0.0) == 0) {
                    report(
                            Alert.QUEUE_PROBLEM,
                            "group " + group,
                            "queues on " + broker + " that have lost, may lose or cannot deliver records: "
                                    + count(queues),
                            "find the reason and the fix with braid queues describe");
                }
            });
            pendingLetters.forEach((group, pending) -> {
                if (pending > 0 && problems.getOrDefault(group, 0.0) > 0) {
                    report(
                            Alert.DEAD_LETTERS_BLOCKED,
                            "group " + group,
                            "records that " + broker + " cannot write to the dead-letter topic: " + count(pending),
                            "find the reason and the fix with braid queues describe");
                }
            });
        }

        private Map<String, Double> byGroup(Metric gauge) {
            Map<String, Double> values = new TreeMap<>();
            meters.all(gauge).forEach(meter -> values.put(meter.getId().getTag("group"), MeterValues.value(meter)));
            return values;
        }

        void requests() {
            for (Meter use : meters.all(Metric.QUOTA_USE)) {
                String quota = use.getId().getTag("quota");
                double used = meters.ratio(use, Metric.QUOTA_LIMIT);
                if (PREFIX_QUOTAS.contains(quota) && used > 0.9) {
                    report(
                            Alert.PREFIX_NEARLY_FULL,
                            use.getId().getTag("holder"),
                            "the prefix uses " + percent(used) + " of its " + quota + " quota",
                            "delete topics, shorten retention or raise the quota");
                }
            }
            for (Meter errors : meters.all(Metric.REQUEST_ERRORS)) {
                if (Errors.UNKNOWN_SERVER_ERROR.name().equals(errors.getId().getTag("error"))
                        && hasGrown(errors, RATE_WINDOW_MS)) {
                    report(
                            Alert.INTERNAL_ERRORS,
                            errors.getId().getTag("api")
                                    + " requests failed with UNKNOWN_SERVER_ERROR in the last 5 minutes",
                            "find the stack trace in the broker's log, and restart the broker if the errors continue");
                }
            }
            if (increase(Metric.CONNECTIONS_REFUSED, RATE_WINDOW_MS) > 0) {
                report(
                        Alert.CONNECTIONS_REFUSED,
                        "the broker reached a connection limit and rejected connections in the last 5 minutes",
                        "look for a client that leaks connections, or raise max.connections and ulimit -n, which"
                                + " together allow " + count(meters.sum(Metric.CONNECTIONS_LIMIT))
                                + " client connections");
            }
        }

        void disks() {
            double readOnly = meters.sum(Metric.DIRECTORIES_READ_ONLY);
            if (readOnly > 0) {
                report(
                        Alert.LOG_DIRECTORY_READ_ONLY,
                        "log directories that are full or have failed: " + count(readOnly),
                        "free disk space, or replace the failed disk and restart the broker");
            }
            for (String directory : raised(Metric.DISK_SLOW, "directory")) {
                report(
                        Alert.DISK_SLOW,
                        "the disk of " + directory
                                + " is slow or still recovering, so healthy brokers take over where they can",
                        "check the disk and its other users, or drain the broker with braid shards drain");
            }
            for (Meter meter : meters.all(Metric.DISK_FREE)) {
                String directory = meter.getId().getTag("directory");
                double freeBytes = MeterValues.value(meter);
                double free = meters.ratio(meter, Metric.DISK_SIZE);
                boolean fills = freeBytes + history.slope("free " + directory, freeBytes, HOUR_MS) * 4 * HOUR_MS < 0;
                String action = "reduce retention.ms of large topics, or move shards to other brokers with braid"
                        + " shards drain";
                if (free < 0.1) {
                    report(Alert.DISK_LOW, "less than 10% of the disk of " + directory + " is free", action);
                }
                if (history.lasts("fills " + directory, fills && free < 0.4, TREND_MS)) {
                    report(
                            Alert.DISK_FILLS_UP,
                            "at the rate of the last hour, " + directory + " will be full within four hours",
                            action);
                }
            }
        }

        void logs() {
            if (increase(Metric.LOG_DAMAGE, HOUR_MS) > 0) {
                report(
                        Alert.CORRUPTION_FOUND,
                        "the broker found corrupt log entries in the last hour, which indicates faulty hardware",
                        "find event=log_damaged in the broker's log, and replace the disk");
            }
            if (increase(Metric.MISSING_LOG_ELECTIONS, HOUR_MS) > 0) {
                report(
                        Alert.ELECTED_WITHOUT_LOG,
                        "a shard continued although the log of its last in-sync replica was offline, missing or unverified, so it may lack acknowledged records",
                        "find the shard with event=unclean_election, recovery_election or sole_replica_unverified; by default, a power failure can only have lost records with acks=0 or acks=1");
            }
            if (increase(Metric.TAIL_LOST, HOUR_MS) > 0) {
                report(
                        Alert.UNSYNCED_TAIL_LOST,
                        "the broker lost the unflushed end of a log in a power failure or with its volume, and"
                                + " restores it from other replicas",
                        "check whether other brokers report the same, in which case records may be lost");
            }
            double slow =
                    history.increase("slow fsyncs", meters.countAbove(Metric.FSYNC_SECONDS, 1000), RATE_WINDOW_MS);
            if (slow > 0.01 * increase(Metric.FSYNC_SECONDS, RATE_WINDOW_MS)) {
                report(
                        Alert.FSYNC_SLOW,
                        "over 1% of the fsyncs in the last 5 minutes took more than a second",
                        "move other writers off the disk, or use a faster one");
            }
            double dead = meters.ratio(Metric.DEAD_BYTES, Metric.LOG_BYTES);
            if (history.lasts("dead bytes", dead > 0.5 && meters.sum(Metric.LOG_BYTES) > 10e9, 6 * HOUR_MS)) {
                report(
                        Alert.DEAD_BYTES,
                        "deleted batches take up " + percent(dead) + " of the logs, and merging does not reclaim them",
                        "check replication, and then raise log.rewrite.bytes.per.second");
            }
        }

        void state() {
            String action = "raise state.cache.heap.percent or the heap";
            double unflushed = meters.ratio(Metric.STATE_UNFLUSHED, Metric.STATE_BUDGET);
            if (unflushed > 0.6) {
                report(
                        Alert.STATE_FLUSH_BEHIND,
                        "unflushed changes use " + percent(unflushed) + " of the state budget; writes wait at 75%",
                        "check for slow followers and a slow disk, or " + action);
            }
            double open = meters.ratio(Metric.OPEN_TRANSACTIONS, Metric.OPEN_TRANSACTIONS_LIMIT);
            if (open > 0.8) {
                report(
                        Alert.OPEN_TRANSACTIONS_NEAR_LIMIT,
                        "partitions with open transactions have reached " + percent(open) + " of their limit",
                        "commit more often, or " + action);
            }
            double recovering = meters.sum(Metric.SHARDS_RECOVERING);
            if (recovering > 0) {
                report(
                        Alert.SHARDS_RECOVERING,
                        "replicas that are offline until their recovery succeeds: " + count(recovering),
                        "check the object store, and search the broker's log for event=shard_offline");
            }
            double failingIndexes = meters.sum(Metric.KEY_INDEX_FAILING);
            if (failingIndexes > 0) {
                report(
                        Alert.KEY_INDEX_FAILS,
                        "replicas whose key index cannot be built or written: " + count(failingIndexes),
                        "search the broker's log for event=key_index_failed");
            }
            if (increase(Metric.SHARD_DEFECTS, HOUR_MS) > 0) {
                report(
                        Alert.SHARD_DEFECT,
                        "an unexpected exception took a shard offline in the last hour",
                        "report the stack trace of event=shard_offline as a bug");
            }
            if (increase(Metric.STATE_REBUILDS, HOUR_MS) > 0) {
                report(
                        Alert.STATE_REBUILT,
                        "the broker rebuilt a corrupt state file from its log in the last hour",
                        "check the disk");
            }
        }

        void coordinators() {
            double unloaded = meters.sum(Metric.COORDINATOR_UNLOADED);
            if (unloaded > 0) {
                report(
                        Alert.COORDINATOR_NOT_LOADED,
                        "coordinator partitions that do not fit in memory: " + count(unloaded)
                                + "; their groups and transactional ids are unavailable",
                        "restart the broker with a larger heap or " + CoordinatorKeys.LOAD_MAX_HEAP_PERCENT.name()
                                + ", then delete unused groups");
            }
            if (meters.ratio(Metric.COORDINATOR_STATE, Metric.COORDINATOR_BUDGET) > 0.7
                    || coordinatorsNearlyFull.getAsBoolean()) {
                report(
                        Alert.COORDINATOR_MEMORY_LOW,
                        "the broker's coordinators are running out of memory and may reject new groups, offsets and"
                                + " transactional ids",
                        "delete unused groups, or raise the heap or " + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name());
            }
            double oversized = meters.sum(Metric.GROUPS_OVERSIZED);
            if (oversized > 0) {
                report(
                        Alert.GROUP_OVERSIZED,
                        "groups that do not read all their topics, because a pattern or an assignment is too large: "
                                + count(oversized),
                        "narrow the subscription, or raise the heap or "
                                + CoordinatorKeys.STATE_MAX_HEAP_PERCENT.name());
            }
            double offsets = meters.ratio(Metric.OFFSETS_DISK, Metric.OFFSETS_DISK_LIMIT);
            if (offsets > 0.8) {
                report(
                        Alert.OFFSETS_DISK_LOW,
                        "committed offsets use " + percent(offsets) + " of their disk limit",
                        "delete unused groups, or raise offsets.max.disk.bytes");
            }
        }

        void mirrors() {
            List<String> paused = raised(Metric.MIRROR_PAUSED, "link");
            for (Meter lag : meters.all(Metric.MIRROR_LAG_SECONDS)) {
                String link = lag.getId().getTag("link");
                if (MeterValues.value(lag) > 300 && !paused.contains(link)) {
                    report(
                            Alert.MIRROR_LAGS,
                            "link " + link,
                            "the copies on " + broker + " are " + count(MeterValues.value(lag) / 60)
                                    + " minutes behind the source",
                            "find the cause with braid mirror status " + link);
                }
            }
            for (String link : raised(Metric.MIRROR_INCOMPLETE, "link")) {
                report(
                        Alert.MIRROR_INCOMPLETE,
                        "link " + link,
                        broker + " cannot copy some of the source's topics, group offsets or new records",
                        "find the reason and the fix with braid mirror status " + link);
            }
            for (Meter stopped : meters.all(Metric.MIRROR_STOPPED)) {
                String link = stopped.getId().getTag("link");
                if (MeterValues.value(stopped) > 0) {
                    report(
                            Alert.MIRROR_STOPPED,
                            "link " + link,
                            "partitions that " + broker + " no longer copies: " + count(MeterValues.value(stopped)),
                            "find the reason and the fix with braid mirror status " + link);
                }
            }
        }

        void archives() {
            String action = "find the cause with braid storage status";
            if (increase(Metric.ARCHIVE_REQUEST_ERRORS, RATE_WINDOW_MS) > 0
                    || meters.sum(Metric.ARCHIVE_FAILING_REPLICAS) > 0) {
                report(
                        Alert.OBJECT_STORE_FAILS,
                        "archiving or reading from the object store failed in the last 5 minutes",
                        action + " or in the broker's log");
            }
            if (meters.sum(Metric.ARCHIVE_FENCED) > 0) {
                report(
                        Alert.OBJECT_STORE_FENCED,
                        "uploads and backups have stopped, because the store may be unmounted or belong to another copy of the cluster",
                        action);
            }
            double damaged = meters.sum(Metric.ARCHIVE_DAMAGED_OBJECTS) + meters.sum(Metric.ARCHIVE_STRANDED_OBJECTS);
            if (damaged > 0) {
                report(
                        Alert.ARCHIVE_DAMAGED,
                        "objects that are missing or corrupt, or hold records that a log has lost: " + count(damaged),
                        "find the records and the fix with braid storage status");
            }
            double lag = meters.sum(Metric.ARCHIVE_UPLOAD_LAG_SECONDS);
            if (lag > meters.sum(Metric.ARCHIVE_UPLOAD_INTERVAL_SECONDS) + 900) {
                report(
                        Alert.UPLOAD_LAGS,
                        "records have waited " + count(lag / 60) + " minutes for their upload",
                        action);
            }
            if (meters.sum(Metric.ARCHIVE_REWRITE_OVERDUE_SECONDS) > 3600) {
                report(
                        Alert.ERASURE_OVERDUE,
                        "the rewrite of an object with deleted records is over an hour late",
                        action);
            }
            double age = meters.sum(Metric.BACKUP_AGE_SECONDS);
            double interval = meters.sum(Metric.BACKUP_INTERVAL_SECONDS);
            if (interval > 0 && age > 2 * interval + 600) {
                report(
                        Alert.BACKUP_OVERDUE,
                        "no restore point has been created for " + count(age / 60) + " minutes",
                        "find the cause with braid backup create");
            }
            if (meters.sum(Metric.BACKUP_FAILING) > 0) {
                report(
                        Alert.BACKUP_FAILS,
                        "the last restore point has failed, or a restore point is damaged",
                        "find the cause with braid storage status");
            }
            if (meters.sum(Metric.BACKUP_LOSS_HOLDS) > 0) {
                report(
                        Alert.RECORDS_ONLY_IN_BACKUP,
                        "cluster",
                        "a shard has lost records that a restore point still has",
                        "restore them from the point that braid backup list shows with a lost-after hold, then release the hold");
            }
            if (meters.sum(Metric.RETENTION_PAUSED) > 0) {
                report(
                        Alert.RETENTION_PAUSED,
                        "cluster",
                        "retention and compaction are paused after a restore, so the data keeps growing",
                        "run " + RetentionPause.RESUME_COMMAND + ", or delete " + RetentionPause.TOPIC_KEY
                                + " from the restored topics");
            }
        }

        void erasures() {
            double overdue = meters.sum(Metric.ERASURES_OVERDUE);
            if (overdue > 0) {
                report(
                        Alert.ERASURE_MISSED_DEADLINE,
                        "erasures",
                        "erasures that are overdue: " + count(overdue),
                        "list them with braid erasures, and remove the obstacles on their receipts");
            }
            double slow = meters.sum(Metric.ERASURES_TOO_SLOW);
            if (slow > 0) {
                report(
                        Alert.ERASURE_TOO_SLOW,
                        "erasures",
                        "erasures whose deadline the rewrite rate cannot meet: " + count(slow),
                        "raise log.rewrite.bytes.per.second on the brokers that their receipts name");
            }
        }

        void certificates() {
            Map<String, Long> bySetting = new TreeMap<>(); // listeners often share a file
            for (Meter meter : meters.all(Metric.CERTIFICATE_REMAINING)) {
                bySetting.merge(meter.getId().getTag("setting"), (long) MeterValues.value(meter), Math::min);
            }
            bySetting.forEach((setting, seconds) -> CertificateIssues.of(broker, "a certificate in " + setting, seconds)
                    .ifPresent(issue -> report(Alert.CERTIFICATE_EXPIRES, issue)));
        }

        void tokenKeys() {
            if (raised(Metric.SECURITY_GAPS, "kind").contains("token_keys")) {
                report(
                        Alert.SECURITY_GAP,
                        "stream.token.keys.file is unreadable or has an invalid line, so a key change may not apply and the node cannot restart",
                        "fix the problem that event=token_keys_invalid names in the node's log");
            }
            if (raised(Metric.SECURITY_GAPS, "kind").contains("token_issuers")) {
                report(
                        Alert.SECURITY_GAP,
                        "the issuer of a signing key does not exist, so the broker rejects the key's tokens",
                        "create the user that event=token_issuer_missing names in the node's log, or run braid tokens remove-key");
            }
        }

        void process() {
            double paused = history.increase("pauses", meters.totalMs("jvm.gc.pause"), RATE_WINDOW_MS) / RATE_WINDOW_MS;
            if (paused > 0.2) {
                report(
                        Alert.COLLECTS_GARBAGE,
                        "garbage collection paused the broker for " + percent(paused) + " of the last 5 minutes",
                        "raise BRAID_HEAP and the container's memory limit");
            }
            double files = MeterValues.ratio(meters.sum("process.files.open"), meters.sum("process.files.max"));
            if (files > 0.8) {
                report(
                        Alert.FILES_RUN_OUT,
                        "the broker uses " + percent(files) + " of its file descriptors",
                        "raise the limit with ulimit -n, LimitNOFILE or the container's ulimits");
            }
        }
    }
}
