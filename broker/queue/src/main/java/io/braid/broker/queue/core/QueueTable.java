package io.braid.broker.queue.core;

import io.braid.broker.coordinator.CoordinatorState;
import io.braid.broker.coordinator.MemoryAccount;
import io.braid.broker.queue.store.QueueRecord;
import io.braid.broker.share.QueueId;
import io.braid.image.CopyKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/** The queues of one shard, and the snapshots that bound their log. Owned by the shard thread. */
final class QueueTable implements CoordinatorState<QueueRecord> {
    private static final long MIN_ROWS_PER_SNAPSHOT = 500_000;
    /** The log may hold about four rows for each one on the heap. */
    private static final int HEAP_BYTES_PER_LOGGED_ROW = 40;

    private static final int HEAP_BYTES_PER_RECORD = 700;

    private final Map<String, Map<QueueId, ShareQueue>> byGroup = new LinkedHashMap<>();
    private final TreeMap<String, Entry> byName = new TreeMap<>();
    private final MemoryAccount account;
    private long loggedRows;

    /** State with a deadline and a part of each snapshot. */
    interface Entry {
        void onDeadline();

        void snapshot(Consumer<QueueRecord> records);
    }

    QueueTable(MemoryAccount account) {
        this.account = account;
    }

    /** Returns a queue, or null. */
    ShareQueue find(QueueId id) {
        return byGroup.getOrDefault(id.group(), Map.of()).get(id);
    }

    Entry named(String name) {
        return byName.get(name);
    }

    void add(WideTopic topic) {
        byName.put(topic.name, topic);
    }

    void add(ShareQueue queue) {
        byGroup.computeIfAbsent(queue.id().group(), any -> new LinkedHashMap<>())
                .put(queue.id(), queue);
        byName.put(queue.name, queue);
    }

    void remove(WideTopic topic) {
        byName.remove(topic.name);
    }

    void remove(ShareQueue queue) {
        Map<QueueId, ShareQueue> ofGroup = byGroup.get(queue.id().group());
        ofGroup.remove(queue.id());
        if (ofGroup.isEmpty()) {
            byGroup.remove(queue.id().group());
        }
        byName.remove(queue.name);
    }

    List<String> groups() {
        return List.copyOf(byGroup.keySet());
    }

    /** Returns a copy of a group's queues for some topics, or for all if the set is empty. */
    List<ShareQueue> of(String group, Set<Uuid> topics) {
        return byGroup.getOrDefault(group, Map.of()).values().stream()
                .filter(queue -> topics.isEmpty() || topics.contains(queue.id().topicId()))
                .toList();
    }

    /** Returns all groups' queues for one copy of a partition. */
    List<ShareQueue> ofCopy(CopyKey copy) {
        return byGroup.keySet().stream()
                .map(group -> find(QueueId.stored(group, copy)))
                .filter(Objects::nonNull)
                .toList();
    }

    List<ShareQueue> all() {
        return byGroup.values().stream()
                .flatMap(ofGroup -> ofGroup.values().stream())
                .toList();
    }

    void onLogged(QueueRecord record) {
        loggedRows += record.rows().size();
    }

    @Override
    public boolean takeSnapshotRequest() {
        boolean due = loggedRows > Math.max(MIN_ROWS_PER_SNAPSHOT, account.bytes() / HEAP_BYTES_PER_LOGGED_ROW);
        loggedRows = due ? 0 : loggedRows;
        return due;
    }

    @Override
    public SortedSet<String> keys() {
        return byName.navigableKeySet();
    }

    @Override
    public void snapshot(String key, Consumer<QueueRecord> records) {
        if (byName.containsKey(key)) {
            byName.get(key).snapshot(records);
        }
    }

    @Override
    public long size() {
        return account.bytes() / HEAP_BYTES_PER_RECORD;
    }
}
