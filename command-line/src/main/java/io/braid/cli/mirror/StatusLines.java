package io.braid.cli.mirror;

import io.braid.broker.link.MirrorActivity.Driver;
import io.braid.broker.link.MirrorActivity.Note;
import io.braid.broker.link.MirrorActivity.Partition;
import io.braid.broker.link.MirrorActivity.Totals;
import io.braid.broker.link.MirrorStatus;
import io.braid.cli.console.Fields;
import io.braid.image.MirrorLink;
import io.braid.image.Promotion;
import io.braid.image.TopicScope;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Formats the status of a link as fields and as text. Stateless. */
final class StatusLines {

    private StatusLines() {}

    /** Returns the fields of a link's first line. A lag of 0 is unknown until every partition has been checked. */
    static Map<String, Object> summary(MirrorStatus link) {
        Totals totals = link.activity().totals();
        return Fields.of(
                "link", link.name(),
                "state", link.state().label(),
                "from", link.bootstrapServers(),
                "prefixes", link.prefixes(),
                "topics", link.topics().total(),
                "promoted-topics", link.topics().promoted(),
                "partitions", link.topics().partitions(),
                "stopped-partitions", totals.stoppedPartitions(),
                "lag-records", totals.complete() || totals.lagRecords() > 0 ? totals.lagRecords() : null,
                "lag-seconds", totals.complete() || totals.lagMs() > 0 ? seconds(totals.lagMs()) : null);
    }

    private static Map<String, Object> details(MirrorStatus link) {
        Totals totals = link.activity().totals();
        return Fields.of(
                "source-cluster", link.sourceClusterId(),
                "bytes-per-second-limit", link.bytesPerSecond() == MirrorLink.UNLIMITED ? null : link.bytesPerSecond(),
                "copied-records", totals.copiedRecords(),
                "copied-bytes", totals.copiedBytes(),
                "failing-partitions", totals.failingPartitions(),
                "all-checked", totals.complete(),
                "driver", known(link.driver()));
    }

    /** Returns the entire status as one JSON object. */
    static Map<String, Object> document(MirrorStatus link) {
        Driver driver = driver(link);
        Map<String, Object> fields = summary(link);
        fields.putAll(details(link));
        fields.putAll(Fields.of(
                "topics-synced-ms",
                known(driver.topicsSyncedMs()),
                "offsets-synced-ms",
                known(driver.offsetsSyncedMs()),
                "errors",
                link.activity().errors(),
                "problems",
                link.problems(),
                "promotions",
                link.promotions().stream().map(each -> fields(link, each)).toList(),
                "partition-states",
                link.activity().partitions().stream().map(StatusLines::document).toList(),
                "notes",
                driver.notes().stream().map(StatusLines::fields).toList(),
                "omitted-notes",
                driver.omittedNotes()));
        return fields;
    }

    /** Returns the entire status as text. */
    static List<String> lines(MirrorStatus link, long nowMs) {
        Driver driver = driver(link);
        List<String> lines = new ArrayList<>(List.of(text(summary(link)), "  " + text(details(link))));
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
            lines.add("  " + text(fields(partition)));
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
        return Fields.of(
                "prefix", scope.prefixed() ? scope.name() : null,
                "topic", scope.prefixed() ? null : scope.name(),
                "forced", promotion.forced(),
                "phase", phase(promotion),
                "waiting-for", orNull(waitingFor(link, promotion)),
                "report", promotion.report());
    }

    private static Map<String, Object> fields(Partition partition) {
        boolean known = partition.endOffset() >= 0 && partition.sourceEndOffset() >= 0;
        return Fields.of(
                "topic", partition.topic(),
                "partition", known(partition.partition()),
                "end", known(partition.endOffset()),
                "source-end", known(partition.sourceEndOffset()),
                "lag-records", known ? partition.lagRecords() : null,
                "lag-seconds", partition.stopped() ? null : seconds(partition.lagMs()));
    }

    private static Map<String, Object> document(Partition partition) {
        Map<String, Object> fields = fields(partition);
        fields.putAll(Fields.of("fault", orNull(partition.fault()), "problem", orNull(partition.problem())));
        return fields;
    }

    private static Map<String, Object> fields(Note note) {
        return Fields.of(
                "kind", note.kind(),
                "subject", orNull(note.subject()),
                "message", note.message(),
                "command", orNull(note.command()));
    }

    /** Formats fields as {@code name=value} pairs, with commas between the elements of a list. */
    static String text(Map<String, Object> fields) {
        Map<String, Object> flat = new LinkedHashMap<>(fields);
        flat.replaceAll((name, value) -> value instanceof List<?> list
                ? orNull(list.stream().map(String::valueOf).collect(Collectors.joining(",")))
                : value);
        return Fields.text(flat);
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
