package io.braid.broker.share;

import io.braid.protocol.json.Fields;

/**
 * Names the figures of queues, so that the command line and the HTTP API print the same fields. Omits unknown values.
 *
 * @param nowMs the time to which ages and waits refer
 */
public record QueueFields(long nowMs) {
    public Fields group(NamedTotals group) {
        return named("group", group);
    }

    public Fields topic(NamedTotals topic) {
        return named("topic", topic);
    }

    /** Returns a group's totals with the lists of its report. */
    public Fields report(String group, QueueReport report) {
        return group(new NamedTotals(group, report.totals()))
                .with("topics", report.topics().stream().map(this::topic))
                .with("partitionStates", report.partitions().stream().map(this::partition))
                .with("stuck", report.stuck().stream().map(this::stuck))
                .withNonEmpty("incomplete", report.incomplete());
    }

    public Fields partition(QueueReport.Partition queue) {
        return Fields.of("topic", queue.topic())
                .with("partition", queue.partition())
                .with("start", queue.startOffset())
                .withAll(counts(queue.totals()))
                .withNonEmpty("problem", queue.problem())
                .withIf(isEstimate(queue.totals()), "backlogIsEstimate", true);
    }

    public Fields stuck(QueueReport.Stuck stuck) {
        QueueStatus.StuckKey key = stuck.key();
        return Fields.of("topic", stuck.topic())
                .with("partition", stuck.partition())
                .with("offset", key.offset())
                .with("deliveryCount", key.deliveryCount())
                .with("waiting", key.waiting())
                .withIf(!key.counted(), "waitingIsPartial", true)
                .withIf(key.retryAtMs() > nowMs, "retryInMs", key.retryAtMs() - nowMs)
                .withNonEmpty("sourceTopic", key.topic())
                .with("key", key.key());
    }

    private Fields named(String kind, NamedTotals named) {
        return Fields.of(kind, named.name())
                .with("partitions", named.totals().partitions())
                .withAll(counts(named.totals()))
                .with("problems", named.totals().problems())
                .withIf(isEstimate(named.totals()), "backlogIsEstimate", true);
    }

    private Fields counts(QueueTotals totals) {
        return Fields.of("backlog", totals.backlog())
                .with("inFlight", totals.inFlight())
                .with("retrying", totals.retrying())
                .with("delayed", totals.delayed())
                .with("oldestAgeMs", totals.oldestAgeMs(nowMs))
                .with("stuckKeys", totals.stuckKeys())
                .with("pendingDeadLetters", totals.pendingDeadLetters())
                .with("deadLetters", totals.deadLetters());
    }

    /** Undelivered records are counted by offsets, which include markers and gaps, or are extrapolated in a view. */
    private static boolean isEstimate(QueueTotals totals) {
        return totals.backlog() > totals.inFlight() + totals.retrying() + totals.delayed();
    }
}
