package io.braid.simulation;

import io.braid.broker.fetch.SimulatedFetchSession;
import io.braid.image.ShardImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads all partitions of the view through the production fetch sessions, often with small size limits, and sometimes
 * seeks back.
 */
final class ViewConsumer {
    private static final int LARGE_BYTES = 16 << 10;
    private static final int SEEK_PERCENT = 12;
    /**
     * Seeks more often after a response without records, when the broker has cached scan progress that a seek must
     * invalidate.
     */
    private static final int SEEK_AFTER_SKIP_PERCENT = 50;

    private final SimCluster cluster;
    private final SimClient client;
    private final Function<SimBroker, SimulatedFetchSession> newSession;
    private final boolean committed;
    private final ViewOracle oracle;
    private final ScanConsumer scans;
    /** By partition: the positions so far in ascending order. The last one is the fetch offset. */
    private final Map<Integer, List<Long>> positions = new TreeMap<>();
    /** The fetch session with each broker, by broker id. */
    private final Map<Integer, Session> sessions = new HashMap<>();

    private int inFlight;
    private boolean progress;
    private boolean skipped;

    /** A connection and the broker's fetch session for it. */
    private final class Session {
        private final SimConnection connection;
        private SimulatedFetchSession onBroker;

        Session(int brokerId) {
            connection = new SimConnection(cluster, client, brokerId);
        }

        SimulatedFetchSession on(SimBroker broker) {
            if (onBroker == null) {
                onBroker = newSession.apply(broker);
            }
            return onBroker;
        }
    }

    ViewConsumer(
            SimCluster cluster,
            SimClient client,
            Function<SimBroker, SimulatedFetchSession> newSession,
            boolean committed) {
        this.newSession = newSession;
        this.cluster = cluster;
        this.client = client;
        this.committed = committed;
        this.oracle = new ViewOracle(cluster, committed);
        this.scans = new ScanConsumer(cluster, committed);
    }

    void pollLater() {
        client.after(cluster.chance.between(1, progress ? 60 : 700), this::poll);
        progress = false;
    }

    private void poll() {
        Optional<TopicImage> view = client.image().topic(ViewWorkload.VIEW);
        boolean seeks = !cluster.healed() && cluster.chance.percent(skipped ? SEEK_AFTER_SKIP_PERCENT : SEEK_PERCENT);
        skipped = false;
        if (seeks) {
            seekBack();
        }
        Map<Integer, Map<Integer, Long>> byLeader = new TreeMap<>();
        for (Partition partition : view.map(Partition::allOf).orElse(List.of())) {
            byLeader.computeIfAbsent(client.route(partition).leader(), id -> new TreeMap<>())
                    .put(partition.index(), position(partition.index()));
        }
        if (byLeader.remove(ShardImage.NO_LEADER) != null || byLeader.isEmpty() || cluster.chance.oneIn(8)) {
            client.refresh(); // Also finds partitions that were added.
        }
        inFlight = byLeader.size();
        byLeader.forEach((leader, offsets) -> fetch(view.orElseThrow(), leader, offsets, limit(seeks ? 80 : 40)));
        if (byLeader.isEmpty()) {
            pollLater();
        }
    }

    private void seekBack() {
        cluster.tally.count("seeks in views");
        for (List<Long> visited : positions.values()) {
            visited.subList(1 + cluster.chance.below(visited.size()), visited.size())
                    .clear();
        }
    }

    private long position(int partition) {
        List<Long> visited = positions.computeIfAbsent(partition, any -> new ArrayList<>(List.of(0L)));
        return visited.get(visited.size() - 1);
    }

    private void fetch(TopicImage view, int leader, Map<Integer, Long> offsets, int maxBytes) {
        Session session = sessions.compute(
                leader, (id, known) -> known == null || known.connection.closed() ? new Session(id) : known);

        int partitionMaxBytes = limit(40);
        session.connection.<List<SimulatedFetchSession.Result>>call(
                (broker, respond) -> {
                    scans.scan(broker);
                    session.on(broker).fetch(view.id(), offsets, committed, maxBytes, partitionMaxBytes, respond);
                },
                results -> {
                    results.forEach(result -> onResult(view, result));
                    onCompleted();
                },
                () -> {
                    client.refresh();
                    onCompleted();
                });
    }

    private int limit(int smallPercent) {
        return !cluster.healed() && cluster.chance.percent(smallPercent)
                ? (int) cluster.chance.between(1, 200)
                : LARGE_BYTES;
    }

    private void onResult(TopicImage view, SimulatedFetchSession.Result result) {
        int partition = result.partition();
        long from = position(partition);
        oracle.check(view.shardOf(partition), from, result.error(), result.records());
        long next = from;
        for (RecordBatch batch : result.records().batches()) {
            next = batch.nextOffset();
        }
        if (result.error() != Errors.NONE) {
            client.refresh();
        } else if (next > from) {
            positions.get(partition).add(next);
            progress = true;
            skipped |= !result.records().records().iterator().hasNext();
        }
    }

    private void onCompleted() {
        if (--inFlight == 0) {
            pollLater();
        }
    }

    List<String> missing() {
        Optional<TopicImage> view = cluster.oracle.newestImage().topic(ViewWorkload.VIEW);
        if (view.isEmpty()) {
            return List.of("the view");
        }
        return Partition.allOf(view.get()).stream()
                .flatMap(partition ->
                        oracle.firstUnread(view.get().shardOf(partition.index()), position(partition.index())).stream())
                .map(batch -> "a view consumer that has read " + batch)
                .toList();
    }
}
