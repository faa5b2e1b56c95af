package io.braid.cli.mirror;

import io.braid.broker.link.MirrorActivity.Driver;
import io.braid.broker.link.MirrorActivity.Note;
import io.braid.broker.link.MirrorActivity.Partition;
import io.braid.broker.link.MirrorActivity.Totals;
import io.braid.broker.link.MirrorStatus;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import io.braid.image.link.Promotion;
import io.braid.protocol.json.Fields;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Formats the status of a link as fields and as text. Stateless. */
final class StatusLines {

    private StatusLines() {}

    /** Returns the fields of a link's first line. A lag of 0 is unknown until every partition has been checked. */
    static Fields summary(MirrorStatus link) {
        Totals totals = link.activity().totals();
        return Fields.of("link", link.name())
                .with("state", link.state().label())
                .with("from", link.bootstrapServers())
                .with("prefixes", link.prefixes())
                .with("topics", link.topics().total())
                .with("promoted-topics", link.topics().promoted())
                .with("partitions", link.topics().partitions())
                .with("stopped-partitions", totals.stoppedPartitions())
                .with("lag-records", totals.complete() || totals.lagRecords() > 0 ? totals.lagRecords() : null)
                .with("lag-seconds", totals.complete() || totals.lagMs() > 0 ? seconds(totals.lagMs()) : null)
                .withIf(!totals.complete() && (totals.lagRecords() > 0 || totals.lagMs() > 0), "lag-is-partial", true);
    }

    private static Map<String, Object> details(MirrorStatus link) {
        Totals totals = link.activity().totals();
        return Fields.of("source-cluster", link.sourceClusterId())
                .with(
                        "bytes-per-second-limit",
                        link.bytesPerSecond() == MirrorLink.UNLIMITED ? null : link.bytesPerSecond())
                .with("copied-records", totals.copiedRecords())
                .with("copied-bytes", totals.copiedBytes())
                .with("failing-partitions", totals.failingPartitions())
                .with("all-checked", totals.complete())
                .with("driver", known(link.driver()));
    }

    /** Returns the entire status as one JSON object. */
    static Map<String, Object> document(MirrorStatus link) {
        Driver driver = driver(link);
        return summary(link)
                .withAll(details(link))
                .with("topics-synced-ms", known(driver.topicsSyncedMs()))
                .with("offsets-synced-ms", known(driver.offsetsSyncedMs()))
                .with("errors", link.activity().errors())
                .with("problems", link.problems())
                .with("promotions", link.promotions().stream().map(each -> fields(link, each)))
                .with("partition-states", link.activity().partitions().stream().map(StatusLines::document))
                .with("notes", driver.notes().stream().map(StatusLines::fields))
                .with("omitted-notes", driver.omittedNotes());
    }

    /** Returns the entire status as text. */
    static List<String> lines(MirrorStatus link, long nowMs) {
        Driver driver = driver(link);
        List<String> lines = new ArrayList<>(List.of(Fields.text(summary(link)), "  " + Fields.text(details(link))));
        if (link.state() != MirrorStatus.State.PROMOTED) {
            lines.add("  topics synced " + ago(driver.topicsSyncedMs(), nowMs) + ", group offsets "
                    + ago(driver.offsetsSyncedMs(), nowMs));
        }
        link.activity().errors().forEach(error -> lines.add("  error: " + error));
        for (Promotion promotion : link.promotions()) {
            lines.add("  " + progress(link, promotion));
            promotion.report().forEach(sentence -> lines.add("    " + sentence));
        }
        for (Partition partition : link.activity().partitions()) {
            lines.add("  " + Fields.text(fields(partition)));
            if (!partition.problem().isEmpty()) {
                lines.add((partition.stopped() ? "    stopped: " : "    retrying: ") + partition.problem());
            }
        }
        for (Note note : driver.notes()) {
            lines.add("  " + text(note));
            if (!note.command().isEmpty()) {
                lines.add("    " + note.command());
            }
        }
        if (driver.omittedNotes() > 0) {
            lines.add("  " + driver.omittedNotes() + " more notes; braid mirror plan prints all of them");
        }
        return lines;
    }

    static String text(Note note) {
        return "note: " + (note.kind() + " " + note.subject()).strip() + ": " + note.message();
    }

    /** Describes a promotion in one line. */
    static String progress(MirrorStatus link, Promotion promotion) {
        String scope = ScopeOptions.describe(promotion.scope()) + (promotion.forced() ? " by force" : "");
        if (promotion.done()) {
            return "promoted " + scope;
        }
        String obstacle = waitingFor(link, promotion);
        return "promoting " + scope + ": " + phase(promotion) + (obstacle.isEmpty() ? "" : ": " + obstacle);
    }

    static Map<String, Object> fields(MirrorStatus link, Promotion promotion) {
        TopicScope scope = promotion.scope();
        return Fields.of("prefix", scope.prefixed() ? scope.name() : null)
                .with("topic", scope.prefixed() ? null : scope.name())
                .with("forced", promotion.forced())
                .with("phase", phase(promotion))
                .with("waiting-for", orNull(waitingFor(link, promotion)))
                .with("report", promotion.report());
    }

    private static Fields fields(Partition partition) {
        boolean known = partition.endOffset() >= 0 && partition.sourceEndOffset() >= 0;
        return Fields.of("topic", partition.topic())
                .with("partition", known(partition.partition()))
                .with("end", known(partition.endOffset()))
                .with("source-end", known(partition.sourceEndOffset()))
                .with("lag-records", known ? partition.lagRecords() : null)
                .with("lag-seconds", partition.stopped() ? null : seconds(partition.lagMs()));
    }

    private static Map<String, Object> document(Partition partition) {
        return fields(partition).with("fault", orNull(partition.fault())).with("problem", orNull(partition.problem()));
    }

    private static Map<String, Object> fields(Note note) {
        return Fields.of("kind", note.kind())
                .with("subject", orNull(note.subject()))
                .with("message", note.message())
                .with("command", orNull(note.command()));
    }

    static Driver driver(MirrorStatus link) {
        return link.activity().driver().orElse(Driver.SILENT);
    }

    private static String waitingFor(MirrorStatus link, Promotion promotion) {
        return driver(link).waitingFor().getOrDefault(promotion.id(), "");
    }

    private static String phase(Promotion promotion) {
        return promotion.phase().name().toLowerCase(Locale.ROOT);
    }

    private static String ago(long timeMs, long nowMs) {
        return timeMs < 0 ? "never" : Math.max(0, nowMs - timeMs) / 1000 + " s ago";
    }

    private static BigDecimal seconds(long ms) {
        return BigDecimal.valueOf(ms, 3);
    }

    static Long known(long value) {
        return value < 0 ? null : value;
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }
}
