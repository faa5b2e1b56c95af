package io.braid.broker.http.mirror;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.ListPage;
import io.braid.broker.http.api.Paging;
import io.braid.broker.http.api.Route;
import io.braid.broker.link.MirrorActivity;
import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.image.MirrorLink;
import io.braid.image.Promotion;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** The routes that list and describe mirror links. Thread-safe. */
public final class MirrorRoutes {

    private final Cluster cluster;

    public MirrorRoutes(Cluster cluster) {
        this.cluster = cluster;
    }

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/mirrors", this::list),
                Route.get("/v1/mirrors/{link}", this::describe, "after", "limit"));
    }

    private CompletableFuture<Response> list(Call call) {
        return request(call, new DescribeMirrorsRequest())
                .thenApply(links -> new ListPage<>(links, "").toResponse("mirrors", MirrorRoutes::writeSummary));
    }

    /** Pages by rank, because the partitions are ordered by urgency. One extra partition reveals a further page. */
    private CompletableFuture<Response> describe(Call call) {
        Paging paging = Paging.of(call.query());
        int first = paging.firstNumber();
        if (call.path("link").isEmpty()) {
            throw HttpError.invalid("the name of the link is empty; use /v1/mirrors to list the links");
        }
        return request(call, new DescribeMirrorsRequest(call.path("link"), first, paging.limit() + 1))
                .thenApply(links -> {
                    MirrorStatus link = links.get(0);
                    return new ListPage<>(link.activity().partitions(), "")
                            .limit(paging.limit(), last -> Integer.toString(first + paging.limit() - 1))
                            .toResponse(
                                    "partitionStates", MirrorRoutes::writePartition, out -> writeDetails(out, link));
                });
    }

    private CompletableFuture<List<MirrorStatus>> request(Call call, DescribeMirrorsRequest request) {
        cluster.authorizeDescribe(call);
        return call.client()
                .requestFromBroker(cluster.nodeId(), request, 0, DescribeMirrorsResponse.class)
                .thenApply(response -> {
                    HttpError.check(response.error().code(), response.message());
                    return response.links();
                });
    }

    /** Omits a lag of 0 until every partition has been checked, because it is unknown. */
    private static void writeSummary(JsonGenerator out, MirrorStatus link) throws IOException {
        MirrorActivity.Totals totals = link.activity().totals();
        out.writeStringField("name", link.name());
        out.writeStringField("state", link.state().label());
        out.writeStringField("from", link.bootstrapServers());
        out.writeStringField("sourceClusterId", link.sourceClusterId());
        strings(out, "prefixes", link.prefixes());
        known(out, "bytesPerSecondLimit", link.bytesPerSecond() == MirrorLink.UNLIMITED ? -1 : link.bytesPerSecond());
        out.writeNumberField("topics", link.topics().total());
        out.writeNumberField("promotedTopics", link.topics().promoted());
        out.writeNumberField("partitions", link.topics().partitions());
        out.writeNumberField("stoppedPartitions", totals.stoppedPartitions());
        out.writeNumberField("failingPartitions", totals.failingPartitions());
        known(out, "lag", totals.complete() || totals.lagRecords() > 0 ? totals.lagRecords() : -1);
        known(out, "lagMs", totals.complete() || totals.lagMs() > 0 ? totals.lagMs() : -1);
        out.writeBooleanField("allChecked", totals.complete());
        out.writeNumberField("copiedRecords", totals.copiedRecords());
        out.writeNumberField("copiedBytes", totals.copiedBytes());
        strings(out, "errors", link.activity().errors());
        strings(out, "problems", link.problems());
    }

    private static void writeDetails(JsonGenerator out, MirrorStatus link) throws IOException {
        MirrorActivity.Driver driver = link.activity().driver().orElse(MirrorActivity.Driver.SILENT);
        writeSummary(out, link);
        known(out, "topicsSyncedAt", driver.topicsSyncedMs());
        known(out, "offsetsSyncedAt", driver.offsetsSyncedMs());
        out.writeArrayFieldStart("promotions");
        for (Promotion promotion : link.promotions()) {
            out.writeStartObject();
            out.writeStringField(
                    promotion.scope().prefixed() ? "prefix" : "topic",
                    promotion.scope().name());
            out.writeBooleanField("forced", promotion.forced());
            out.writeStringField("phase", promotion.phase().name().toLowerCase(Locale.ROOT));
            nonEmpty(out, "waitingFor", driver.waitingFor().getOrDefault(promotion.id(), ""));
            strings(out, "report", promotion.report());
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeArrayFieldStart("notes");
        for (MirrorActivity.Note note : driver.notes()) {
            out.writeStartObject();
            out.writeStringField("kind", note.kind());
            nonEmpty(out, "subject", note.subject());
            out.writeStringField("message", note.message());
            nonEmpty(out, "command", note.command());
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeNumberField("omittedNotes", driver.omittedNotes());
    }

    private static void writePartition(JsonGenerator out, MirrorActivity.Partition partition) throws IOException {
        out.writeStringField("topic", partition.topic());
        known(out, "partition", partition.partition());
        known(out, "end", partition.endOffset());
        known(out, "sourceEnd", partition.sourceEndOffset());
        known(
                out,
                "lag",
                Math.min(partition.endOffset(), partition.sourceEndOffset()) < 0 ? -1 : partition.lagRecords());
        known(out, "lagMs", partition.stopped() ? -1 : partition.lagMs());
        nonEmpty(out, "fault", partition.fault());
        nonEmpty(out, "problem", partition.problem());
    }

    private static void known(JsonGenerator out, String name, long value) throws IOException {
        if (value >= 0) {
            out.writeNumberField(name, value);
        }
    }

    private static void nonEmpty(JsonGenerator out, String name, String value) throws IOException {
        if (!value.isEmpty()) {
            out.writeStringField(name, value);
        }
    }

    private static void strings(JsonGenerator out, String name, List<String> values) throws IOException {
        out.writeFieldName(name);
        out.writeArray(values.toArray(String[]::new), 0, values.size());
    }
}
