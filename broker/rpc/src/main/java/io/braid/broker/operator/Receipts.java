package io.braid.broker.operator;

import io.braid.broker.config.key.MqttTopicNames;
import io.braid.image.Erasure;
import io.braid.image.ErasureExtent;
import io.braid.image.Erasures;
import io.braid.image.receipt.ErasureLocation;
import io.braid.image.receipt.ErasureStep;
import io.braid.protocol.json.Fields;
import io.braid.protocol.text.KeyText;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Presents erasures for the command line and the HTTP API. Stateless. */
public final class Receipts {
    /** Appears on every receipt. */
    public static final String OUT_OF_REACH =
            "bucket versions, disk snapshots, freed disk blocks, the disks of removed brokers, copies in other topics or"
                    + " systems, standbys and second stores that are not listed, and topic names in logs and metadata";

    private static final int SHOWN_KEYS = 10;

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
        return switch (step.state()) {
            case PENDING -> "pending";
            case COMPLETE -> "complete";
            case ABANDONED -> "abandoned";
        };
    }

    public static String location(ErasureLocation location) {
        return label(location.kind()) + location.name();
    }

    /** Parses the displayed name of a location, if it has the given kind. */
    public static Optional<ErasureLocation> parseLocation(String displayed, ErasureLocation.Kind kind) {
        return displayed.startsWith(label(kind))
                ? Optional.of(new ErasureLocation(
                        kind, displayed.substring(label(kind).length())))
                : Optional.empty();
    }

    private static String label(ErasureLocation.Kind kind) {
        return switch (kind) {
            case REPLICAS -> "replicas";
            case BROKER -> "broker ";
            case DEAD_LETTERS -> "dead letters";
            case ARCHIVE -> "archive";
            case REMOVED_SHARD -> "removed shard ";
            case RESTORED_COPY -> "restored copy ";
            case RESTORE_POINTS -> "restore points";
            case SECOND_STORE -> "second store ";
            case STANDBY -> "standby ";
            case UNKNOWN -> "";
        };
    }

    /** Returns a receipt without its locations. */
    public static Fields summary(Erasure erasure, Optional<ErasureExtent> extent, long nowMs) {
        Erasure.Request request = erasure.request();
        long endedMs =
                erasure.steps().stream().mapToLong(ErasureStep::endedMs).max().orElse(0);
        return Fields.of("erasure", request.name())
                .with("state", state(erasure, nowMs))
                .with(
                        request.scope().prefixed() ? "prefix" : "topic",
                        request.scope().name())
                .withIf(!erasure.erasesTopics(), "keys", request.keyCount())
                .withAll(extent.map(found -> counts("erasedRecords", found)
                                .withIf(found.unmatchedKeys() > 0, "unmatchedKeys", found.unmatchedKeys())
                                .withIf(found.tombstones() > 0, "tombstones", found.tombstones()))
                        .orElseGet(Fields::new))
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

    /** A lower bound has another name, so that no program mistakes it for the number. */
    private static Fields counts(String name, ErasureExtent extent) {
        return Fields.of(extent.exact() ? name : name + "AtLeast", extent.records());
    }

    public static Fields fields(Erasure erasure, Optional<ErasureExtent> extent, long nowMs) {
        return summary(erasure, extent, nowMs)
                .with(
                        "locations",
                        erasure.steps().stream().map(Receipts::fields).toList())
                .with("outOfReach", OUT_OF_REACH);
    }

    private static Fields fields(ErasureStep step) {
        return Fields.of("location", location(step.location()))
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
        List<String> restored = plan.copies().stream()
                .filter(name -> !MqttTopicNames.isState(name))
                .toList();
        String copies = (restored.isEmpty() ? "" : " and its restored copies in " + String.join(", ", restored))
                + (restored.size() < plan.copies().size() ? " and its retained MQTT messages" : "");
        int tombstones = plan.extent().map(ErasureExtent::tombstones).orElse(0);
        return (tombstones > 0 ? "writes " + count(tombstones, "tombstone") + ", " : "") + "erases "
                + request.describe() + " (" + extent + ")" + copies
                + " from this cluster, its backups and its standbys by " + time(request.deadlineMs())
                + ", and cannot be undone";
    }

    /** Describes the records that a request's keys match, in sentences that name the first keys without a record. */
    public static Optional<String> matches(EraseResponse plan, List<byte[]> keys) {
        return plan.extent().filter(any -> !keys.isEmpty()).map(extent -> {
            String found = extent.exact()
                    ? "The search found " + count(extent.records(), "record") + "."
                    : "The search covered only part of the topic, and found " + count(extent.records(), "record") + ".";
            int more = plan.unmatched().size() - SHOWN_KEYS;
            return plan.unmatched().isEmpty()
                    ? found
                    : found + " It found none for "
                            + plan.unmatched().stream()
                                    .limit(SHOWN_KEYS)
                                    .map(keys::get)
                                    .map(KeyText::quote)
                                    .collect(Collectors.joining(", "))
                            + (more > 0 ? " and " + count(more, "more key") : "") + ".";
        });
    }

    public static Fields preview(EraseResponse plan, List<byte[]> keys) {
        return Fields.of("topics", plan.topics())
                .withKnown("records", plan.records())
                .withAll(plan.extent()
                        .filter(any -> !keys.isEmpty())
                        .map(extent -> counts("matchingRecords", extent)
                                .with(
                                        "unmatchedKeys",
                                        plan.unmatched().stream()
                                                .map(keys::get)
                                                .map(Receipts::asInRequest)
                                                .toList())
                                .withIf(extent.tombstones() > 0, "tombstones", extent.tombstones())
                                .with("matches", matches(plan, keys).orElseThrow()))
                        .orElseGet(Fields::new))
                .withIf(!plan.copies().isEmpty(), "copies", plan.copies())
                .with("destructive", true)
                .with("text", effect(plan))
                .with("warnings", plan.warnings());
    }

    private static Object asInRequest(byte[] key) {
        String text = new String(key, StandardCharsets.UTF_8);
        return Arrays.equals(text.getBytes(StandardCharsets.UTF_8), key)
                ? text
                : Fields.of("base64", Base64.getEncoder().encodeToString(key));
    }

    private static String count(long number, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", number, noun, number == 1 ? "" : "s");
    }

    public static String time(long epochMs) {
        return Instant.ofEpochSecond(epochMs / 1000).toString();
    }
}
