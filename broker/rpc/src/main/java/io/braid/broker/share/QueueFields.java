package io.braid.broker.share;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Names the figures of queues, so that the command line and the HTTP API print the same fields. The maps are ordered and
 * mutable, and omit unknown values.
 *
 * @param nowMs the time to which ages and waits refer
 */
public record QueueFields(long nowMs) {
    public Map<String, Object> group(NamedTotals group) {
        return named("group", group);
    }

    public Map<String, Object> topic(NamedTotals topic) {
        return named("topic", topic);
    }

    /** Returns a group's totals with the lists of its report. */
    public Map<String, Object> report(String group, QueueReport report) {
        Map<String, Object> fields = group(new NamedTotals(group, report.totals()));
        fields.put("topics", report.topics().stream().map(this::topic).toList());
        fields.put(
                "partitionStates",
                report.partitions().stream().map(this::partition).toList());
        fields.put("stuck", report.stuck().stream().map(this::stuck).toList());
        putUnlessEmpty(fields, "incomplete", report.incomplete());
        return fields;
    }

    public Map<String, Object> partition(QueueReport.Partition queue) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", queue.topic());
        fields.put("partition", queue.partition());
        fields.put("start", queue.startOffset());
        putCounts(fields, queue.totals());
        putUnlessEmpty(fields, "problem", queue.problem());
        markEstimate(fields, queue.totals());
        return fields;
    }

    public Map<String, Object> stuck(QueueReport.Stuck stuck) {
        QueueStatus.StuckKey key = stuck.key();
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", stuck.topic());
        fields.put("partition", stuck.partition());
        fields.put("offset", key.offset());
        fields.put("deliveryCount", key.deliveryCount());
        fields.put("waiting", key.waiting());
        if (!key.counted()) {
            fields.put("waitingIsPartial", true);
        }
        if (key.retryAtMs() > nowMs) {
            fields.put("retryInMs", key.retryAtMs() - nowMs);
        }
        putUnlessEmpty(fields, "sourceTopic", key.topic());
        fields.put("key", key.key());
        return fields;
    }

    private Map<String, Object> named(String kind, NamedTotals named) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(kind, named.name());
        fields.put("partitions", named.totals().partitions());
        putCounts(fields, named.totals());
        fields.put("problems", named.totals().problems());
        markEstimate(fields, named.totals());
        return fields;
    }

    private void putCounts(Map<String, Object> fields, QueueTotals totals) {
        fields.put("backlog", totals.backlog());
        fields.put("inFlight", totals.inFlight());
        fields.put("retrying", totals.retrying());
        fields.put("delayed", totals.delayed());
        totals.oldestAgeMs(nowMs).ifPresent(ageMs -> fields.put("oldestAgeMs", ageMs));
        fields.put("stuckKeys", totals.stuckKeys());
        fields.put("pendingDeadLetters", totals.pendingDeadLetters());
        fields.put("deadLetters", totals.deadLetters());
    }

    /** Undelivered records are counted by offsets, which include markers and gaps, or are extrapolated in a view. */
    private static void markEstimate(Map<String, Object> fields, QueueTotals totals) {
        if (totals.backlog() > totals.inFlight() + totals.retrying() + totals.delayed()) {
            fields.put("backlogIsEstimate", true);
        }
    }

    private static void putUnlessEmpty(Map<String, Object> fields, String name, String value) {
        if (!value.isEmpty()) {
            fields.put(name, value);
        }
    }
}
