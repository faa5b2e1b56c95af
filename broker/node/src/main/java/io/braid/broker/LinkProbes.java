package io.braid.broker;

import io.braid.broker.component.Component;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.HighWatermarksRequest;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.shard.replica.FollowerContact;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.quorum.message.LinkReport;
import io.braid.quorum.session.LinkReporter;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tells a leader without followers whether they still reach each other. The leader names them in its heartbeats. Each of them then
 * probes the others and the leader once per heartbeat, and reports the results, until the leader is reachable again. Thread-safe.
 */
final class LinkProbes implements Component, LinkReporter {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private final BrokerContext node;
    private final FollowerContact contact;
    /** The leaders that have not responded since they named this broker. */
    private final Set<Integer> suspects = new TreeSet<>();

    private final Set<Integer> reached = new TreeSet<>();
    private final Set<Integer> probing = new HashSet<>();

    LinkProbes(BrokerContext node) {
        this.node = node;
        this.contact = node.shards().replication().contact();
    }

    @Override
    public void schedule(Scheduler scheduler) {
        node.metadata().session().exchangeLinks(this);
    }

    /** Returns whether this broker could not follow another one. */
    synchronized boolean isUnreachable(int brokerId) {
        return suspects.contains(brokerId);
    }

    @Override
    public synchronized Optional<LinkReport> report() {
        ClusterImage image = node.metadata().image();
        List<Integer> missing = contact.missing(node.runtime().steadyMs());
        suspects.removeIf(id -> image.broker(id).isEmpty());
        if ((missing.isEmpty() && suspects.isEmpty() && reached.isEmpty())
                || image.metadataVersion() < MetadataVersion.LINK_REPORTS) {
            return Optional.empty();
        }
        LinkReport report = new LinkReport(node.id(), missing, List.copyOf(reached));
        reached.clear();
        List.copyOf(suspects).forEach(this::probe);
        return Optional.of(report);
    }

    @Override
    public synchronized void onReports(List<LinkReport> reports) {
        for (LinkReport report : reports) {
            contact.onReached(
                    report.brokerId(), report.reached(), node.runtime().steadyMs());
            if (report.missing().contains(node.id())) {
                suspects.add(report.brokerId());
                report.missing().stream()
                        .filter(id -> id != node.id() && !reached.contains(id))
                        .forEach(this::probe);
            }
        }
    }

    private void probe(int brokerId) {
        if (probing.add(brokerId)) {
            var request = new HighWatermarksRequest(node.metadata().image().clusterId(), List.of());
            var unused = node.peers()
                    .send(brokerId, ReplicationApis.HIGH_WATERMARKS, request, TIMEOUT)
                    .whenComplete((response, failure) -> onProbed(brokerId, failure == null));
        }
    }

    private synchronized void onProbed(int brokerId, boolean responded) {
        probing.remove(brokerId);
        if (responded) {
            reached.add(brokerId);
            suspects.remove(brokerId);
        }
    }
}
