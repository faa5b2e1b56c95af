package io.braid.broker.archive.online;

import io.braid.broker.operator.HealthIssue;
import io.braid.image.ClusterImage;
import java.util.List;

/** Reports the restores that keep their partitions unavailable without making progress. Pure. */
public final class RestoreIssues {
    private RestoreIssues() {}

    public static List<HealthIssue> of(ClusterImage image, int brokerId) {
        return image.restores().running().stream()
                .filter(restore ->
                        restore.driver() == brokerId && !restore.error().isEmpty())
                .map(restore -> new HealthIssue(
                        "",
                        true,
                        "restore " + restore.name(),
                        "The restore of " + restore.spec().describe() + " is stuck: " + restore.error(),
                        "Fix the cause, or run braid topics restores --cancel " + restore.name() + "."))
                .toList();
    }
}
