package io.braid.broker.operator;

import io.braid.controller.MetadataVersion;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.json.Fields;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/** Finds the problems in a cluster, from its metadata and from the reports of its brokers. Pure. */
public final class HealthIssues {
    /** A controller that has not responded to the active controller for this long is reported as down. */
    public static final long MAX_CONTROLLER_SILENCE_MS = 10_000;

    /** The maximum number of ids listed in one subject. */
    private static final int MAX_LISTED_IDS = 5;

    private static final long MAX_METADATA_LAG = 100;

    private final List<HealthIssue> issues = new ArrayList<>();

    private HealthIssues() {}

    /**
     * Returns the problems, errors before warnings.
     *
     * @param image needs only the brokers, the shards and the metadata version
     * @param leader the active controller, or -1 if there is none
     * @param silentControllers the voters that exceed {@link #MAX_CONTROLLER_SILENCE_MS}
     * @param reports the DescribeHealth responses by broker; a response with an error marks an unresponsive broker
     */
    public static List<HealthIssue> of(
            ClusterImage image,
            int leader,
            Collection<Integer> silentControllers,
            Map<Integer, DescribeHealthResponse> reports) {
        HealthIssues found = new HealthIssues();
        found.controllers(image, leader, silentControllers);
        found.brokers(image);
        found.shards(image);
        found.reports(reports);
        found.features(image);
        return found.issues.stream()
                .sorted(Comparator.comparing(issue -> !issue.error()))
                .toList();
    }

    private void controllers(ClusterImage image, int leader, Collection<Integer> silent) {
        if (leader < 0) {
            issues.add(Alert.NO_CONTROLLER_LEADER.issue(
                    "quorum",
                    "there is no active controller, so topics, ACLs and leaders cannot change",
                    "start the controllers that are down; run braid quorum status to list them"));
            return;
        }
        for (int id : silent) {
            boolean reportedAsBroker =
                    image.broker(id).filter(BrokerImage::fenced).isPresent();
            if (id != leader && !reportedAsBroker) {
                issues.add(Alert.NODE_DOWN.issue(
                        "controller " + id,
                        "the controller does not respond to the active controller",
                        "start the node, and check its log if it does not recover"));
            }
        }
    }

    private void brokers(ClusterImage image) {
        for (BrokerImage broker : image.brokers()) {
            if (broker.fenced()) {
                issues.add(Alert.BROKER_FENCED.issue(
                        "broker " + broker.id(),
                        "the broker is down or not ready yet",
                        "start the broker, and check its log if it does not recover"));
            } else if (broker.cordoned()) {
                warn(
                        "broker " + broker.id(),
                        "the broker is cordoned and receives no new replicas",
                        "run braid brokers uncordon " + broker.id() + " when maintenance is complete");
            }
        }
    }

    private void shards(ClusterImage image) {
        List<Integer> offline = new ArrayList<>();
        List<Integer> behind = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (shard.leader() == ShardImage.NO_LEADER) {
                offline.add(shard.id());
            } else if (!shard.isr().containsAll(shard.settledReplicas())) {
                behind.add(shard.id());
            }
        }
        if (!offline.isEmpty()) {
            issues.add(Alert.SHARDS_OFFLINE.issue(
                    "shards " + SimilarIssues.ids(offline, MAX_LISTED_IDS),
                    "offline shards: " + offline.size()
                            + "; they have no leader, so their partitions cannot be read or written",
                    "start the brokers that host them; run braid shards describe to list the replicas"));
        }
        if (!behind.isEmpty()) {
            issues.add(
                    Alert.SHARDS_UNDER_REPLICATED.issue(
                            "shards " + SimilarIssues.ids(behind, MAX_LISTED_IDS),
                            "under-replicated shards: " + behind.size(),
                            "if the replicas do not catch up, run braid shards describe to find their brokers, and check the links to them"));
        }
    }

    private void reports(Map<Integer, DescribeHealthResponse> reports) {
        long newest = reports.values().stream()
                .mapToLong(DescribeHealthResponse::imageVersion)
                .max()
                .orElse(0);
        Set<String> reported = new HashSet<>(); // every broker reports a cluster-wide quota
        new TreeMap<>(reports).forEach((broker, report) -> {
            if (report.error() != Errors.NONE) {
                issues.add(Alert.NODE_DOWN.issue(
                        "broker " + broker,
                        "the broker did not respond to the health check: " + report.message(),
                        "check the broker's log and its connections to the other brokers"));
                return;
            }
            if (newest - report.imageVersion() > MAX_METADATA_LAG) {
                issues.add(Alert.METADATA_BEHIND.issue(
                        "broker " + broker,
                        "the broker is " + (newest - report.imageVersion())
                                + " metadata changes behind, so it may send clients to former leaders",
                        "check its connection to the controllers, its CPU and its GC pauses"));
            }
            report.issues().stream()
                    .filter(issue -> !reported.contains(issue.alert() + issue.subject()))
                    .forEach(issues::add);
            report.issues().forEach(issue -> reported.add(issue.alert() + issue.subject()));
        });
    }

    private void features(ClusterImage image) {
        if (image.metadataVersion() < MetadataVersion.LATEST) {
            warn(
                    MetadataVersion.FEATURE,
                    "the cluster uses version " + image.metadataVersion() + ", and this release supports version "
                            + MetadataVersion.LATEST,
                    "run braid features upgrade once all nodes run this release");
        }
    }

    /** Adds a warning that has no alert rule. */
    private void warn(String subject, String message, String action) {
        issues.add(new HealthIssue("", false, subject, message, action));
    }

    /** Returns the fields that the command line and the HTTP API show. Omits the alert if the issue has none. */
    public static Fields fields(HealthIssue issue) {
        return new Fields()
                .withNonEmpty("alert", issue.alert())
                .with("severity", issue.error() ? "error" : "warning")
                .with("subject", issue.subject())
                .with("message", issue.message())
                .with("action", issue.action());
    }
}
