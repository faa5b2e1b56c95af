package io.braid.broker.http.cluster;

import io.braid.broker.http.Response;
import io.braid.broker.http.api.Call;
import io.braid.broker.http.api.Cluster;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.api.Route;
import io.braid.broker.http.topic.Settings;
import io.braid.broker.operations.QuorumState;
import io.braid.broker.operator.DescribeHealthResponse;
import io.braid.broker.operator.HealthIssue;
import io.braid.broker.operator.HealthIssues;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.json.Fields;
import io.braid.protocol.records.CommandId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.protocol.Errors;

/**
 * The routes for cluster-wide information. Thread-safe.
 *
 * @param version the release version, or "" if it is unknown
 */
public record ClusterRoutes(Cluster cluster, RecentTraffic history, String version) {
    private static final int MINUTES = 60;

    public List<Route> routes() {
        return List.of(
                Route.get("/v1/overview", this::overview),
                Route.get("/v1/history", this::history, "minutes"),
                Route.get("/v1/brokers", this::brokers),
                Route.get("/v1/shards", call -> ShardListRoute.page(cluster, call), "after", "limit"),
                Route.get("/v1/quorum", call -> Quorum.describe(call.client()).thenApply(Quorum::toResponse)),
                Route.get("/v1/configuration", this::configuration, "broker"));
    }

    private CompletableFuture<Response> overview(Call call) {
        cluster.authorizeDescribe(call);
        ClusterImage image = cluster.image();
        CompletableFuture<Map<Integer, Disk>> disks = Disk.all(call.client(), image);
        CompletableFuture<QuorumState> quorum =
                Quorum.describe(call.client()).exceptionally(failure -> QuorumState.unknown());
        CompletableFuture<Map<Integer, DescribeHealthResponse>> reports = Health.reports(call.client(), image);
        return CompletableFuture.allOf(disks, quorum, reports)
                .thenApply(done -> overview(
                        image,
                        Brokers.fields(image, disks.join(), reports.join()),
                        quorum.join(),
                        Health.issues(
                                image,
                                reports.join(),
                                disks.join(),
                                quorum.join(),
                                cluster.metadata().runtime().wallMs())));
    }

    private Response overview(
            ClusterImage image, Stream<Fields> brokers, QuorumState quorum, List<HealthIssue> issues) {
        List<ReplicaState> voters = quorum.partition().currentVoters();
        Fields controller = Fields.of("leader", quorum.leader())
                .with("voters", voters.stream().map(ReplicaState::replicaId));
        return Response.json(Fields.of("clusterId", image.clusterId())
                .with("nodeId", cluster.nodeId())
                .withNonEmpty("version", version)
                .with("metadataVersion", image.metadataVersion())
                .with("time", cluster.metadata().runtime().wallMs())
                .with("topics", image.topicCount())
                .with("partitions", image.partitionCount())
                .withAll(internalCounts(image))
                .with("brokers", brokers)
                .with("controller", controller)
                .with("rates", rates())
                .with("attention", issues.stream().map(HealthIssues::fields)));
    }

    private static Fields internalCounts(ClusterImage image) {
        List<TopicImage> internal = Stream.of(
                        Topic.GROUP_METADATA_TOPIC_NAME,
                        Topic.TRANSACTION_STATE_TOPIC_NAME,
                        Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                        CommandId.CLAIMS_TOPIC)
                .flatMap(name -> image.topic(name).stream())
                .filter(TopicImage::internal)
                .toList();
        return Fields.of("internalTopics", internal.size())
                .with(
                        "internalPartitions",
                        internal.stream().mapToLong(TopicImage::partitionCount).sum());
    }

    private Fields rates() {
        Fields rates = new Fields();
        history.last(1).series().forEach((name, values) -> {
            if (values.length > 0) {
                rates.put(name, values[values.length - 1]);
            }
        });
        return rates;
    }

    private CompletableFuture<Response> history(Call call) {
        cluster.authorizeDescribe(call);
        int minutes = call.query().number("minutes", MINUTES, 1, MINUTES);
        RecentTraffic.Samples stretch = history.last(minutes * 60_000L / RecentTraffic.STEP_MS);
        Fields series = new Fields();
        stretch.series()
                .forEach(
                        (name, values) -> series.put(name, Arrays.stream(values).boxed()));
        return CompletableFuture.completedFuture(Response.json(Fields.of("stepMs", RecentTraffic.STEP_MS)
                .with("from", stretch.fromMs())
                .with("series", series)));
    }

    private CompletableFuture<Response> brokers(Call call) {
        cluster.authorizeDescribe(call);
        ClusterImage image = cluster.image();
        return Disk.all(call.client(), image)
                .thenCombine(
                        Health.reports(call.client(), image),
                        (disks, reports) -> Response.json(Fields.of("brokers", Brokers.fields(image, disks, reports))));
    }

    private CompletableFuture<Response> configuration(Call call) {
        int broker = call.query().number("broker", cluster.nodeId(), 0, Integer.MAX_VALUE);
        if (cluster.image().broker(broker).filter(one -> !one.fenced()).isEmpty()) {
            throw HttpError.of(Errors.RESOURCE_NOT_FOUND, "broker " + broker + " is not running");
        }
        return Settings.of(call.client(), ConfigResource.Type.BROKER, Integer.toString(broker))
                .thenApply(settings -> Response.json(Fields.of("broker", broker)
                        .with("settings", settings.stream().map(Settings::fields))));
    }
}
