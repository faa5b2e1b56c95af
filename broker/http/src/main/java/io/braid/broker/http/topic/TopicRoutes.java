package io.braid.broker.http.topic;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.DryRun;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.topic.LargeSums.AgedSum;
import io.braid.broker.operations.KeyIndexState;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.page.TopicSum;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;

/** The routes that list, describe, create, alter and delete topics. Thread-safe. */
public final class TopicRoutes {
    private final Cluster cluster;
    private final TopicList list;
    private final LargeSums large;
    private final TopicTree tree;
    private final TopicEdits changes;

    public TopicRoutes(Cluster cluster) {
        this.cluster = cluster;
        this.list = new TopicList(cluster);
        this.large = new LargeSums(cluster);
        this.tree = new TopicTree(cluster, large);
        this.changes = new TopicEdits(cluster);
    }

    public List<Route> routes() {
        return List.of(
                Route.get(
                        "/v1/topics",
                        this::list,
                        "prefix",
                        "contains",
                        "maxScanned",
                        "after",
                        "limit",
                        "internal",
                        "separator"),
                Route.post("/v1/topics", changes::create),
                Route.get("/v1/topics/{topic}", this::topic, "optionalSettings"),
                Route.patch("/v1/topics/{topic}", changes::alter, DryRun.PARAMETER),
                Route.delete("/v1/topics/{topic}", changes::delete),
                Route.delete(
                        "/v1/topics/{topic}/records",
                        call -> TrimRoute.delete(cluster, call),
                        "before",
                        "partition",
                        DryRun.PARAMETER),
                Route.get(
                        "/v1/topics/{topic}/partitions",
                        call -> PartitionListing.page(cluster, call),
                        "after",
                        "limit",
                        "withRecords"));
    }

    private CompletableFuture<Response> list(Call call) {
        String separator = call.query().text("separator", "");
        if (!separator.isEmpty() && !call.query().text("contains", "").isEmpty()) {
            throw HttpError.invalid("contains cannot be combined with separator; remove one of them");
        }
        return separator.isEmpty() ? CompletableFuture.completedFuture(list.page(call)) : tree.page(call, separator);
    }

    private CompletableFuture<Response> topic(Call call) {
        TopicImage topic = cluster.topic(call);
        ClusterImage image = cluster.image();
        boolean isLarge = topic.partitionCount() > StoredSums.MAX_PARTITIONS;
        Optional<AgedSum> cached = isLarge ? large.ofTopic(call.client(), topic.name()) : Optional.empty();
        CompletableFuture<Optional<TopicSum>> stored = isLarge
                ? CompletableFuture.completedFuture(cached.map(AgedSum::sum))
                : StoredSums.ofTopic(call.client(), image, topic.name());
        return settings(call, topic)
                .thenCombine(
                        stored,
                        (settings, sum) ->
                                fields(image, topic, settings, sum).with("totalsAgeMs", cached.map(AgedSum::ageMs)))
                .thenCombine(
                        keyIndex(call, image, topic),
                        (fields, index) -> Response.json(fields.with("keyIndex", index)
                                .withAll(call.client().unresponsiveBrokers())));
    }

    /** READ implies DESCRIBE, but not DESCRIBE_CONFIGS, so most readers of a topic may not see its settings. */
    private CompletableFuture<Optional<List<DescribeConfigsResourceResult>>> settings(Call call, TopicImage topic) {
        return call.query().flag("optionalSettings")
                        && !cluster.authorizer()
                                .quietly()
                                .allowsOnTopic(call.caller(), AclOperation.DESCRIBE_CONFIGS, topic.name())
                ? CompletableFuture.completedFuture(Optional.empty())
                : Settings.of(call.client(), ConfigResource.Type.TOPIC, topic.name())
                        .thenApply(Optional::of);
    }

    private CompletableFuture<Optional<Fields>> keyIndex(Call call, ClusterImage image, TopicImage topic) {
        if (!cluster.hasKeyIndex(topic)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        List<Integer> running = Cluster.runningBrokers(image);
        return KeyIndexState.query(running, call.client()::optionalBroker, topic.name())
                .thenApply(state -> Optional.of(state.fields()));
    }

    private static Fields fields(
            ClusterImage image,
            TopicImage topic,
            Optional<List<DescribeConfigsResourceResult>> settings,
            Optional<TopicSum> stored) {
        Optional<TopicSum> shown = stored.filter(sum -> !topic.isView() && !topic.internal());
        return Fields.of("name", topic.name())
                .with("id", topic.id())
                .with("partitions", topic.partitionCount())
                .with(
                        "replicationFactor",
                        image.shardOf(topic, 0).settledReplicas().size())
                .with("view", topic.asView().map(ViewImage::prefix))
                .withIf(topic.internal(), "internal", true)
                .with("records", shown.map(TopicSum::records))
                .with("bytes", shown.map(TopicSum::bytes))
                .with("settings", settings.map(all -> all.stream().map(Settings::fields)));
    }
}
