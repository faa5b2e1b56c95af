package io.braid.broker.fetch;

import io.braid.broker.view.SkippedRecords;
import io.braid.image.ClusterImage;
import io.braid.image.ImageChanges;
import io.braid.image.TopicImage;
import io.braid.image.ViewImage;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Reports the views that gain partitions while a client reads them that may have no group. Such a client does not assign
 * itself the new partitions, and by default would start at their ends. Thread-safe.
 */
final class ViewConsumers {
    /** A fetch does not name its group, but the default client id of kafka-clients does. */
    private static final Pattern WITH_GROUP = Pattern.compile("consumer-(?!null-).+-\\d+");

    private static final int MAX_VIEWS_PER_CONNECTION = 64;
    private static final int MAX_CLIENT_ID = 256;

    private final SkippedRecords skipped;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();

    ViewConsumers(SkippedRecords skipped) {
        this.skipped = skipped;
    }

    void onImage(ClusterImage before, ClusterImage after) {
        if (connections.isEmpty()) {
            return;
        }
        for (TopicImage view : after.recentChangesSince(before)
                .map(ImageChanges::topicsChanged)
                .orElseGet(() -> after.views().stream().map(ViewImage::topic).toList())) {
            if (view.isView()) {
                before.topic(view.id())
                        .filter(old -> old.partitionCount() < view.partitionCount())
                        .ifPresent(this::report);
            }
        }
    }

    private void report(TopicImage old) {
        for (Connection connection : connections) {
            if (connection.views.contains(old.id())
                    && !WITH_GROUP.matcher(connection.clientId).matches()) {
                skipped.report(
                        SkippedRecords.Cause.ADDED_PARTITIONS,
                        "view=" + old.name() + " first_partition=" + old.partitionCount() + " client_id="
                                + connection.clientId);
            }
        }
    }

    /** The views that one connection has fetched. Changed only by its event loop. */
    final class Connection {
        private final Set<Uuid> views = ConcurrentHashMap.newKeySet();
        private volatile String clientId = "";

        void onFetched(Uuid view, String client) {
            if (views.size() < MAX_VIEWS_PER_CONNECTION && views.add(view)) {
                clientId = client == null ? "" : client.substring(0, Math.min(client.length(), MAX_CLIENT_ID));
                connections.add(this);
            }
        }

        void close() {
            connections.remove(this);
        }
    }
}
