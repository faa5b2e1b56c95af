package io.braid.broker.operator;

import io.braid.image.Erasure;
import io.braid.image.ErasureStep;
import io.braid.image.Erasures;
import io.braid.protocol.json.Fields;
import java.time.Instant;
import java.util.Locale;

/** Presents erasures for the command line and the HTTP API. Stateless. */
public final class Receipts {
    /** Appears on every receipt. */
    public static final String OUT_OF_REACH =
            "bucket versions, disk snapshots, freed disk blocks, the disks of removed brokers, copies in other topics or"
                    + " systems, standbys and second stores that are not listed, and topic names in logs and metadata";

    private Receipts() {}

    public static boolean isOverdue(Erasure erasure, long nowMs) {
        return !erasure.isFinished() && nowMs > erasure.request().deadlineMs();
    }

    public static String state(Erasure erasure, long nowMs) {
        return isOverdue(erasure, nowMs)
                ? "overdue"
                : switch (erasure.state()) {
                    case WAITING -> "waiting";
                    case STARTING, RUNNING -> "running";
                    case COMPLETE ->
                        erasure.steps().stream().anyMatch(ErasureStep::isAbandoned) ? "incomplete" : "complete";
                    case CANCELED -> "canceled";
                };
    }

    public static String state(ErasureStep step) {
        return step.isPending() ? "pending" : step.isAbandoned() ? "abandoned" : "complete";
    }

    /** Returns a receipt without its locations. */
    public static Fields summary(Erasure erasure, long nowMs) {
        Erasure.Request request = erasure.request();
        long endedMs =
                erasure.steps().stream().mapToLong(ErasureStep::endedMs).max().orElse(0);
        return Fields.of("erasure", request.name())
                .with("state", state(erasure, nowMs))
                .with(
                        request.scope().prefixed() ? "prefix" : "topic",
                        request.scope().name())
                .withIf(!erasure.erasesTopics(), "keys", request.keyCount())
                .with("user", request.user())
                .with("requested", time(request.requestedMs()))
                .withIf(
                        erasure.state() == Erasure.State.WAITING
                                && erasure.origin().isLink(),
                        "starts",
                        time(erasure.origin().startMs()))
                .with("deadline", time(request.deadlineMs()))
                .withIf(erasure.state() == Erasure.State.COMPLETE, "ended", time(endedMs))
                .withIf(Erasures.isRevived(erasure), "restored", true);
    }

    public static Fields fields(Erasure erasure, long nowMs) {
        return summary(erasure, nowMs)
                .with(
                        "locations",
                        erasure.steps().stream().map(Receipts::fields).toList())
                .with("outOfReach", OUT_OF_REACH);
    }

    private static Fields fields(ErasureStep step) {
        return Fields.of("location", step.location())
                .with("state", state(step))
                .withIf(!step.isPending(), "ended", time(step.endedMs()))
                .withNonEmpty("obstacle", step.obstacle());
    }

    /** Describes the effect of a request, in words that continue "This ...". */
    public static String effect(EraseResponse plan) {
        Erasure.Request request = plan.receipt().orElseThrow().request();
        String records = plan.records() < 0 ? "an unknown number of records" : count(plan.records(), "record");
        String extent = request.keyCount() > 0
                ? "searching " + records
                : request.scope().prefixed() ? count(plan.topics(), "topic") + " with " + records : records;
        return "erases " + request.describe() + " (" + extent + ") from this cluster, its backups and its standbys by "
                + time(request.deadlineMs()) + ", and cannot be undone";
    }

    public static Fields preview(EraseResponse plan) {
        return Fields.of("topics", plan.topics())
                .withKnown("records", plan.records())
                .with("destructive", true)
                .with("text", effect(plan))
                .with("warnings", plan.warnings());
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    public static String time(long epochMs) {
        return Instant.ofEpochSecond(epochMs / 1000).toString();
    }
}
