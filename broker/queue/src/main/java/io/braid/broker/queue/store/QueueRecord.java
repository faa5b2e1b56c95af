package io.braid.broker.queue.store;

import io.braid.broker.share.QueueId;
import java.util.List;

/**
 * An atomic change of one queue. Applying a row twice has no further effect, so a snapshot is just all rows again.
 *
 * @param replaces whether the queue's earlier rows are deleted first; with no new rows, that deletes the queue
 */
public record QueueRecord(QueueId id, boolean replaces, List<Row> rows) {
    public static QueueRecord deletion(QueueId id) {
        return new QueueRecord(id, true, List.of());
    }

    public boolean isDeletion() {
        return replaces && rows.isEmpty();
    }
}
