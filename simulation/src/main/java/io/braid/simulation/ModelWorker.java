package io.braid.simulation;

import io.braid.broker.share.Acknowledgement;
import io.braid.broker.share.AcquiredRange;
import io.braid.broker.share.QueueDelivery;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A share consumer's work with one broker. Until the faults end, it also releases and rejects records, stalls and dies. */
final class ModelWorker {
    private static final long MAX_STALL_MS = 1_500;
    private static final int MAX_RECORDS = 100;
    private static final int MAX_BYTES = 16 << 10;
    private static final List<Acknowledgement.Type> OTHER_OUTCOMES = List.of(
            Acknowledgement.Type.RELEASE,
            Acknowledgement.Type.RELEASE,
            Acknowledgement.Type.RELEASE,
            Acknowledgement.Type.REJECT,
            Acknowledgement.Type.RENEW,
            Acknowledgement.Type.RETURN);

    private final SimCluster cluster;
    private final QueueWorkload workload;
    private final SimClient client;
    private final int brokerId;
    private int deaths;
    private Session session;

    /** A connection and the broker's share session for it. */
    private final class Session {
        private final SimConnection connection = new SimConnection(cluster, client, brokerId);
        private SimShareSession onBroker;

        SimShareSession on(SimBroker broker) {
            if (onBroker == null) {
                onBroker = new SimShareSession(broker, workload.on(broker));
                connection.onClosed(onBroker::close);
            }
            return onBroker;
        }
    }

    ModelWorker(SimCluster cluster, QueueWorkload workload, SimClient client, int brokerId) {
        this.cluster = cluster;
        this.workload = workload;
        this.client = client;
        this.brokerId = brokerId;
        this.session = new Session();
    }

    void pollLater() {
        client.after(cluster.chance.between(100, 700), () -> poll(Map.of()));
    }

    private void poll(Map<Partition, List<Acknowledgement>> outcomes) {
        List<Partition> partitions = workload.subscription(client.image()).stream()
                .filter(partition -> client.route(partition).leader() == brokerId)
                .toList();
        if (outcomes.isEmpty() && cluster.chance.oneIn(8)) {
            client.refresh(); // Finds new topics.
        }
        if (partitions.isEmpty() && outcomes.isEmpty()) {
            pollLater();
            return;
        }
        session = session.connection.closed() ? new Session() : session;
        Session current = session;
        String member = client.number() + "-" + deaths;
        QueueDelivery.Demand demand = new QueueDelivery.Demand(
                member,
                "",
                misbehaves(30) ? (int) cluster.chance.between(1, 3) : MAX_RECORDS,
                misbehaves(20) ? (int) cluster.chance.between(1, 200) : MAX_BYTES,
                cluster.chance.percent(50));
        current.connection.<SimShareSession.Response>call(
                (broker, respond) -> {
                    outcomes.forEach((partition, some) -> workload.on(broker).acknowledge(member, partition, some));
                    current.on(broker).fetch(demand, partitions, respond);
                },
                this::onResponse,
                () -> onResponse(new SimShareSession.Response(Map.of(), true)));
    }

    private void onResponse(SimShareSession.Response response) {
        if (response.failed()) {
            client.refresh();
        }
        if (response.failed() && response.acquired().isEmpty()) {
            pollLater();
        } else if (misbehaves(4)) {
            deaths++;
            session.connection.close();
            pollLater();
        } else {
            Map<Partition, List<Acknowledgement>> outcomes = new LinkedHashMap<>();
            response.acquired().forEach((partition, ranges) -> outcomes.put(partition, process(ranges)));
            long maxMs = misbehaves(6) ? MAX_STALL_MS : cluster.healed() ? 5 : 250;
            client.after(cluster.chance.between(1, maxMs), () -> poll(outcomes));
        }
    }

    private List<Acknowledgement> process(List<AcquiredRange> ranges) {
        List<Acknowledgement> outcomes = new ArrayList<>();
        for (AcquiredRange range : ranges) {
            for (long first = range.firstOffset(); first <= range.lastOffset(); ) {
                long last = cluster.chance.between(first, range.lastOffset());
                outcomes.add(new Acknowledgement(
                        first,
                        last,
                        misbehaves(35) ? cluster.chance.pick(OTHER_OUTCOMES) : Acknowledgement.Type.ACCEPT));
                first = last + 1;
            }
        }
        return outcomes;
    }

    private boolean misbehaves(int percent) {
        return !cluster.healed() && cluster.chance.percent(percent);
    }
}
