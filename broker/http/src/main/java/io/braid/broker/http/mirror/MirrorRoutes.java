package io.braid.broker.http.mirror;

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
import io.braid.image.link.Promotion;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/** The routes that list and describe mirror links. Thread-safe. */
public record MirrorRoutes(Cluster cluster) {

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/mirrors", this::list),
                Route.get("/v1/mirrors/{link}", this::describe, "after", "limit"));
    }

    private CompletableFuture<Response> list(Call call) {
        return request(call, new DescribeMirrorsRequest())
                .thenApply(links -> new ListPage<>(links, "").toResponse("mirrors", MirrorRoutes::summary));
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
                            .toResponse("partitionStates", MirrorRoutes::partition, details(link));
                });
    }

    private CompletableFuture<List<MirrorStatus>> request(Call call, DescribeMirrorsRequest request) {
        cluster.authorizeDescribe(call);
        return call.client()
                .broker(cluster.nodeId())
                .call(request, DescribeMirrorsResponse.class)
                .thenApply(DescribeMirrorsResponse::links);
    }

    /** Omits a lag of 0 until every partition has been checked, because it is unknown. */
    private static Fields summary(MirrorStatus link) {
        MirrorActivity.Totals totals = link.activity().totals();
        return Fields.of("name", link.name())
                .with("state", link.state().label())
                .with("from", link.bootstrapServers())
                .with("sourceClusterId", link.sourceClusterId())
                .with("prefixes", link.prefixes())
                .withKnown(
                        "bytesPerSecondLimit",
                        link.bytesPerSecond() == MirrorLink.UNLIMITED ? -1 : link.bytesPerSecond())
                .with("topics", link.topics().total())
                .with("promotedTopics", link.topics().promoted())
                .with("partitions", link.topics().partitions())
                .with("stoppedPartitions", totals.stoppedPartitions())
                .with("failingPartitions", totals.failingPartitions())
                .withKnown("lag", totals.complete() || totals.lagRecords() > 0 ? totals.lagRecords() : -1)
                .withKnown("lagMs", totals.complete() || totals.lagMs() > 0 ? totals.lagMs() : -1)
                .with("allChecked", totals.complete())
                .with("copiedRecords", totals.copiedRecords())
                .with("copiedBytes", totals.copiedBytes())
                .with("errors", link.activity().errors())
                .with("problems", link.problems());
    }

    private static Fields details(MirrorStatus link) {
        MirrorActivity.Driver driver = link.activity().driver().orElse(MirrorActivity.Driver.SILENT);
        return summary(link)
                .withKnown("topicsSyncedAt", driver.topicsSyncedMs())
                .withKnown("offsetsSyncedAt", driver.offsetsSyncedMs())
                .with("promotions", link.promotions().stream().map(one -> promotion(one, driver)))
                .with("notes", driver.notes().stream().map(MirrorRoutes::note))
                .with("omittedNotes", driver.omittedNotes());
    }

    private static Fields promotion(Promotion one, MirrorActivity.Driver driver) {
        return Fields.of(
                        one.scope().prefixed() ? "prefix" : "topic", one.scope().name())
                .with("forced", one.forced())
                .with("phase", one.phase().name().toLowerCase(Locale.ROOT))
                .withNonEmpty("waitingFor", driver.waitingFor().getOrDefault(one.id(), ""))
                .with("report", one.report());
    }

    private static Fields note(MirrorActivity.Note note) {
        return Fields.of("kind", note.kind())
                .withNonEmpty("subject", note.subject())
                .with("message", note.message())
                .withNonEmpty("command", note.command());
    }

    private static Fields partition(MirrorActivity.Partition partition) {
        return Fields.of("topic", partition.topic())
                .withKnown("partition", partition.partition())
                .withKnown("end", partition.endOffset())
                .withKnown("sourceEnd", partition.sourceEndOffset())
                .withKnown(
                        "lag",
                        Math.min(partition.endOffset(), partition.sourceEndOffset()) < 0 ? -1 : partition.lagRecords())
                .withKnown("lagMs", partition.stopped() ? -1 : partition.lagMs())
                .withNonEmpty("fault", partition.fault())
                .withNonEmpty("problem", partition.problem());
    }
}
