package io.braid.simulation.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.broker.operator.DescribeMirrorsRequest;
import io.braid.broker.operator.DescribeMirrorsResponse;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.MirrorTopicsResponse;
import io.braid.image.MirrorLink;
import io.braid.image.TopicImage;
import io.braid.image.config.TopicScope;
import io.braid.image.link.SecretSettings;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Action;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Requests;
import io.braid.simulation.cluster.TopicClient;
import io.braid.simulation.cluster.World;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** The operator of the standby. */
final class LinkOperator {
    private static final String LINK = "east";

    /** The ids of the copies whose deletion the operator has requested. */
    final Set<Uuid> discarded = new HashSet<>();

    private final Cluster source;
    private final Cluster standby;
    private final World world;
    private final Requests requests;
    private final SeededRandom brokers;

    LinkOperator(Cluster source, Cluster standby, Requests requests) {
        this.source = source;
        this.standby = standby;
        this.requests = requests;
        world = source.world;
        brokers = world.random("standby brokers");
    }

    MirrorLink link() {
        return standby.image().mirrorLink(LINK).orElseThrow();
    }

    void create() throws Exception {
        var request = AlterMirrorRequest.create(
                LINK, source.bootstrap(), Map.of(), List.of("app.", SourceTopics.PREFIX), MirrorLink.UNLIMITED);
        world.await("the link", () -> standby.image().mirrorLink(LINK).isPresent() || send(request));
    }

    List<Action> actions() {
        return List.of(
                new Action("pause the link", 8, random -> {
                    send(AlterMirrorRequest.pause(LINK));
                    Thread.sleep(random.between(10, 5_000));
                    send(AlterMirrorRequest.resume(LINK));
                }),
                new Action("alter the link", 8, random -> {
                    var settings = SecretSettings.of(
                            Map.of("request.timeout.ms", random.pick(List.of("5000", "30000")), "acks", "1"));
                    alter(random.oneIn(2) ? Optional.of(settings) : Optional.empty(), random.below(3) * 50_000L);
                }),
                new Action("describe the link", 15, random -> {
                    world.log("link problems: " + status().map(MirrorStatus::problems));
                    requests.send(
                            random.pick(standby.machines),
                            new MirrorTopicsRequest(LINK, TopicScope.ALL, ""),
                            MirrorTopicsResponse.class);
                }),
                new Action("replace a copy", 10, this::replaceCopy));
    }

    /** Deletes a copy, and sometimes creates a local topic of that name before the link copies it again. */
    private void replaceCopy(SeededRandom random) throws InterruptedException {
        TopicImage copy = standby.image().topic(random.pick(SourceTopics.NAMES)).orElse(null);
        if (copy != null && link().selects(copy.name()) && discard(copy) && random.oneIn(2)) {
            standby.changes().create(TopicClient.newTopic(copy.name(), 1));
        }
    }

    boolean discard(TopicImage copy) throws InterruptedException {
        discarded.add(copy.id());
        return standby.changes().delete(copy.name(), copy.id());
    }

    /** Starts a promotion, and cancels or forces it if it takes too long. */
    void promoteSome(SeededRandom random) throws InterruptedException {
        TopicScope scope = random.pick(List.of(
                TopicScope.ALL,
                TopicScope.prefix("app."),
                TopicScope.prefix(SourceTopics.PREFIX),
                TopicScope.prefix("site.t"),
                TopicScope.topic(random.pick(SourceTopics.NAMES)),
                TopicScope.topic(random.pick(source.ledger.shared()).name)));
        send(AlterMirrorRequest.promote(LINK, scope, random.oneIn(4)));
        Thread.sleep(random.between(500, 6_000));
        send(
                random.oneIn(3)
                        ? AlterMirrorRequest.promote(LINK, scope, true)
                        : AlterMirrorRequest.cancelPromotion(LINK, scope));
    }

    /** Lets the link copy at full speed. */
    void resume() throws Exception {
        world.await(
                "the link to resume",
                () -> send(AlterMirrorRequest.resume(LINK)) && alter(Optional.empty(), MirrorLink.UNLIMITED));
    }

    /** Promotes all topics, and describes the obstacles. Only uncopied positions and other workloads' consumers justify force. */
    List<String> promoteAll() throws InterruptedException {
        String obstacles = status().flatMap(status -> status.activity().driver())
                .map(driver -> driver.waitingFor().toString())
                .orElse("");
        send(AlterMirrorRequest.promote(
                LINK,
                TopicScope.ALL,
                obstacles.contains("share group")
                        || obstacles.contains(" view")
                        || obstacles.contains("members are still running")));
        return link().finished() ? List.of() : List.of("the promotion: " + obstacles);
    }

    void delete() throws Exception {
        world.await(
                "the link's deletion",
                () -> standby.image().mirrorLinks().isEmpty() || send(AlterMirrorRequest.delete(LINK)));
    }

    private Optional<MirrorStatus> status() throws InterruptedException {
        return requests.send(
                        brokers.pick(standby.machines),
                        new DescribeMirrorsRequest(LINK, 0, 100),
                        DescribeMirrorsResponse.class)
                .flatMap(response -> response.links().stream().findFirst());
    }

    private boolean alter(Optional<SecretSettings> settings, long bytesPerSecond) throws InterruptedException {
        return send(AlterMirrorRequest.alter(
                LINK,
                new AlterMirrorRequest.Properties(
                        Optional.empty(), settings, Optional.empty(), Optional.of(bytesPerSecond))));
    }

    private boolean send(AlterMirrorRequest request) throws InterruptedException {
        Errors error = requests.send(brokers.pick(standby.machines), request, AlterMirrorResponse.class)
                .map(AlterMirrorResponse::error)
                .orElse(Errors.NETWORK_EXCEPTION);
        world.log(request.summary() + ": " + error);
        return error == Errors.NONE;
    }
}
