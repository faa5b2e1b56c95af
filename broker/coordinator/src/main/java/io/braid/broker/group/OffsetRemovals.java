package io.braid.broker.group;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.Errors;

/**
 * Writes the tombstones of deleted groups and topics in bounded steps, because the records for all their stored offsets
 * may not fit in memory. Clients never see a partial result: the offsets of a deleted topic are already invisible, and
 * requests for a group get a retriable error while it is being deleted. Owned by the core's thread.
 */
public final class OffsetRemovals {
    private final Map<String, DeleteGroup> groups = new LinkedHashMap<>();
    private final Set<StoredOffsets> topics = new LinkedHashSet<>();

    /** Removes a group's stored offsets, and then lets the request finish. */
    void add(DeleteGroup request) {
        groups.put(request.groupId(), request);
    }

    /** Removes the offsets of a deleted topic. */
    public void add(StoredOffsets topic) {
        topics.add(topic);
    }

    public boolean isDeleting(String groupId) {
        return groups.containsKey(groupId);
    }

    /** Returns whether {@link #poll} has work. */
    public boolean isDue() {
        return !groups.isEmpty() || !topics.isEmpty();
    }

    public void poll(DecisionContext context) {
        long room = context.stepBytes();
        for (Iterator<DeleteGroup> requests = groups.values().iterator(); room > 0 && requests.hasNext(); ) {
            DeleteGroup request = requests.next();
            GroupOffsets offsets = context.state().offsets(request.groupId());
            while (room > 0 && offsets != null && !offsets.stored().isEmpty()) {
                room = remove(context, offsets.stored().iterator().next(), room);
            }
            if (offsets != null && offsets.overflow() != null) {
                context.state().sweeps().add(offsets.overflow());
            } else if (offsets == null || offsets.stored().isEmpty()) {
                requests.remove();
                request.finish(context);
            }
        }

        for (Iterator<StoredOffsets> deleted = topics.iterator(); room > 0 && deleted.hasNext(); ) {
            StoredOffsets topic = deleted.next();
            room = remove(context, topic, room);
            if (topic.size() == 0) {
                deleted.remove();
            }
        }
    }

    /** Writes tombstones for up to {@code room} bytes, and returns the remaining room. */
    private static long remove(DecisionContext context, StoredOffsets topic, long room) {
        long left = room;
        while (left > 0 && topic.size() > 0) {
            OffsetPage page = topic.pages().iterator().next();
            for (int slot = page.next(0); slot < OffsetPage.SLOTS && left > 0; slot = page.next(slot + 1)) {
                context.write(topic.tombstone(page.partition(slot)));
                left -= topic.recordBytes();
            }
        }
        return left;
    }

    /** Fails the unfinished deletions, because the core is being discarded. */
    public void failWaiting(DecisionContext context, Errors error) {
        groups.values().forEach(request -> context.fail(request.reply(), error));
        groups.clear();
    }
}
