package io.braid.simulation;

import io.braid.controller.Command;
import io.braid.controller.MetadataVersion;
import io.braid.controller.MirrorChange;
import io.braid.image.ClusterImage;
import io.braid.image.MirrorLink;
import io.braid.image.MirrorSource;
import io.braid.image.SecretSettings;
import io.braid.image.TopicImage;
import io.braid.image.TopicScope;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/**
 * Creates the link, pauses it, deletes stopped topics, and usually promotes some topics: after stopping their clients,
 * while they still run, or by force.
 */
final class MirrorOperator {
    private static final long PACE_US = 300_000;

    private final SimCluster cluster;
    private final SimSource source;
    private final SeededRandom chance;
    private final Uuid linkId;
    private final TopicScope scope;
    private final boolean stopsClientsFirst;

    /** The source's end offsets when the promotion was first requested or last stopped its topics, by topic. */
    private final Map<String, List<Long>> endsAtRequest = new HashMap<>();

    private long roundsUntilPromotion;
    private boolean force;
    private boolean requested;

    MirrorOperator(SimCluster cluster, SimSource source) {
        this.cluster = cluster;
        this.source = source;
        this.chance = cluster.chance.split();
        this.linkId = chance.uuid();
        this.scope = chance.pick(
                List.of(TopicScope.ALL, TopicScope.prefix(SimSource.PREFIX), TopicScope.prefix(SimSource.TABLE)));
        this.force = chance.percent(35);
        this.stopsClientsFirst = !force && chance.percent(70);
        this.roundsUntilPromotion = chance.between(3, 24);
    }

    Optional<MirrorLink> link(ClusterImage image) {
        return image.mirrorLink(linkId);
    }

    /** Whether the source's offsets and records were final when the promotion was requested. */
    boolean stoppedClientsFirst() {
        return stopsClientsFirst;
    }

    long endAtRequest(String topic, int partition) {
        List<Long> ends = endsAtRequest.getOrDefault(topic, List.of());
        return partition < ends.size() ? ends.get(partition) : 0;
    }

    /** Returns the partition count of a topic when the promotion was requested; 0 if the promotion excludes it. */
    int partitionsAtRequest(String topic) {
        return endsAtRequest.getOrDefault(topic, List.of()).size();
    }

    void start() {
        cluster.timeline.after(PACE_US, this::start);
        ClusterImage image = cluster.oracle.newestImage();
        if (image.topic(SimCluster.TOPIC).isEmpty() || image.metadataVersion() < MetadataVersion.MIRRORING) {
            return;
        }
        link(image)
                .ifPresentOrElse(
                        link -> act(image, link),
                        () -> propose(new MirrorChange.CreateLink(
                                "move",
                                new MirrorSource("source:9092", SecretSettings.NONE, "source"),
                                List.of(SimSource.PREFIX, SimSource.TABLE),
                                MirrorLink.UNLIMITED)));
    }

    private void act(ClusterImage image, MirrorLink link) {
        if (link.paused() || (!cluster.healed() && chance.oneIn(40))) {
            propose(MirrorChange.AlterLink.pause(!link.paused()));
        }
        for (String name : SimSource.NAMES) {
            image.topic(name)
                    .filter(topic -> link.mirrors(topic)
                            && !topic.mirror().orElseThrow().faults().isEmpty())
                    .ifPresent(this::onStopped);
        }
        if (!requested && !cluster.healed() && --roundsUntilPromotion <= 0) {
            request();
        }
        if (!requested || link.promoted().contains(scope)) {
            return;
        }
        // A source that lost data may never let the copies catch up.
        force |= cluster.healed() && names().anyMatch(source::damaged);
        if (link.promotions().stream().noneMatch(promotion -> promotion.forced() || !force)) {
            propose(new MirrorChange.Promote(scope, force));
        } else if (cluster.healed() || chance.percent(20)) {
            names().forEach(source::abandon);
        }
    }

    private Stream<String> names() {
        return SimSource.NAMES.stream().filter(scope::contains);
    }

    private void request() {
        requested = true;
        if (stopsClientsFirst) {
            names().forEach(source::abandon);
        } else if (force && chance.percent(40)) {
            source.fail(chance.between(1_000, 8_000));
        }
        recordEnds();
    }

    /** Extends the records that an unforced promotion must not lose to those written before its topics stopped. */
    void onStopping() {
        if (!force) {
            recordEnds();
        }
    }

    private void recordEnds() {
        names().forEach(name -> source.topic(name)
                .ifPresent(topic -> endsAtRequest.put(
                        name, topic.partitions.stream().map(SourceLog::end).toList())));
    }

    private void onStopped(TopicImage topic) {
        if (requested && scope.contains(topic.name())) {
            force = true;
        } else if (!cluster.healed() && chance.percent(25)) {
            cluster.tally.count("stopped copies deleted");
            cluster.propose(new Command.DeleteTopics(List.of(Command.TopicRef.named(topic.name()))));
        }
    }

    private void propose(MirrorChange change) {
        cluster.propose(new Command.Mirror(linkId, change));
    }

    /** Whether the link runs, and any requested promotion is complete. */
    boolean done(MirrorLink link) {
        return !link.paused() && (!requested || link.promoted().contains(scope));
    }
}
