package io.braid.chaos;

import io.braid.chaos.check.Anomaly;
import io.braid.chaos.check.CheckReport;
import io.braid.chaos.fault.Fault;
import io.braid.perf.measure.Named;
import io.braid.protocol.json.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats a report as text or as one line of JSON. */
final class ReportText {

    private ReportText() {}

    static String of(CheckReport report, Map<Fault, Integer> faults) {
        List<String> lines = new ArrayList<>();
        lines.add("sent " + number(report.sent()) + ": acknowledged " + number(report.acked()) + " ("
                + number(report.withoutOffset()) + " without an offset), failed " + number(report.failed())
                + ", unknown " + number(report.unknown()));
        lines.add("read " + number(report.read()) + " in " + number(report.polls()) + " polls; "
                + number(report.commits()) + " commits");
        if (!report.mix().isEmpty()) {
            lines.add("feature mix: " + join(report.mix(), (kind, times) -> number(times) + " " + kind));
        }
        if (!faults.isEmpty()) {
            lines.add("faults: " + counts(faults));
        }
        String pauses = join(
                report.longestPauseMs(),
                (partition, ms) ->
                        partition + ": " + ms + " ms at " + report.pausedAtMs().get(partition) / 1000 + " s");
        lines.add("longest partition pause: " + report.longestPauseOfAllMs() + " ms (" + report.calmPauseMs()
                + " ms before the first fault); " + pauses);
        report.calmErrors()
                .forEach((error, times) -> lines.add("  before the first fault: " + number(times) + " x " + error));
        report.errors().forEach((error, times) -> lines.add("  " + number(times) + " x " + error));
        report.anomalies().forEach((anomaly, times) -> {
            lines.add("VIOLATION " + anomaly.text() + ": " + number(times));
            report.examples().get(anomaly).forEach(example -> lines.add("  " + example));
        });
        lines.add(report.valid() ? "valid: no record was lost, duplicated or reordered" : "NOT VALID");
        return String.join("\n", lines);
    }

    /** Formats counts such as {@code 2 kill, 1 pause}. */
    static String counts(Map<? extends Named, ? extends Number> counts) {
        return join(counts, (kind, times) -> times + " " + kind.text());
    }

    private static <K, V> String join(Map<K, V> map, BiFunction<K, V, String> text) {
        return map.entrySet().stream()
                .map(entry -> text.apply(entry.getKey(), entry.getValue()))
                .collect(Collectors.joining(", "));
    }

    private static String number(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    static String json(CheckReport report, Map<Fault, Integer> faults, Map<String, Object> more) {
        Map<String, Object> members = new LinkedHashMap<>(more);
        members.put("valid", report.valid());
        members.put("sent", report.sent());
        members.put("acked", report.acked());
        members.put("acked-without-offset", report.withoutOffset());
        members.put("failed", report.failed());
        members.put("unknown", report.unknown());
        members.put("read", report.read());
        members.put("polls", report.polls());
        members.put("commits", report.commits());
        members.put("mix", report.mix());
        members.put("faults", byText(faults, Fault::text));
        members.put("longest-pause-ms", byText(report.longestPauseMs(), String::valueOf));
        members.put("longest-pause-ms-of-all", report.longestPauseOfAllMs());
        members.put("longest-pause-ms-before-faults", report.calmPauseMs());
        members.put("errors", report.errors());
        members.put("errors-before-faults", report.calmErrors());
        members.put("violations", byText(report.anomalies(), Anomaly::text));
        return Json.of(members);
    }

    private static <K> Map<String, Object> byText(Map<K, ?> values, Function<K, String> text) {
        Map<String, Object> named = new LinkedHashMap<>();
        values.forEach((key, value) -> named.put(text.apply(key), value));
        return named;
    }
}
