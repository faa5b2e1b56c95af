package io.braid.simulation;

import io.braid.broker.access.Authorizer;
import io.braid.broker.fetch.FetchBudget;
import io.braid.broker.fetch.FetchLimits;
import io.braid.broker.handler.ReadQuota;
import io.braid.broker.handler.ResponseBudget;
import io.braid.broker.handler.TrafficListener;
import io.braid.broker.scan.ScanFetchHandler;
import io.braid.broker.scan.ScanService;
import io.braid.broker.shard.ShardAccess;
import io.braid.image.TopicImage;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.ReplySink;
import io.braid.protocol.network.RequestContext;
import io.braid.protocol.network.SharedBudget;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ShardPosition;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Scans the main topic through the production handler, on the brokers that a {@link ViewConsumer} contacts. Its
 * positions thus pass through leader changes. Each request is served within one event.
 */
final class ScanConsumer {
    private static final int MAX_BYTES = 1 << 20;
    private static final int[] LIMITS = {1, 300, 16 << 10};
    private static final int REQUESTS_PER_REWIND = 40;

    private final ScanOracle oracle;
    private final boolean committed;
    private final Map<Integer, ShardPosition> positions = new HashMap<>();
    private int requests;

    ScanConsumer(SimCluster cluster, boolean committed) {
        this.oracle = new ScanOracle(cluster, committed);
        this.committed = committed;
    }

    void scan(SimBroker broker) {
        TopicImage topic =
                broker.transactions().metadata().image().topic(SimCluster.TOPIC).orElse(null);
        if (topic == null) {
            return;
        }
        if (++requests % REQUESTS_PER_REWIND == 0) {
            positions.clear();
        }
        List<ShardPosition> from = new ArrayList<>();
        for (int shardId : topic.shardIds()) {
            from.add(positions.getOrDefault(shardId, ShardPosition.start(shardId)));
        }
        var selection = new ScanFetchRequest.Selection(topic.id(), RangeSet.range(0, topic.partitionCount()), 0, from);
        ScanFetchResponse.Result result = call(
                        broker,
                        new ScanFetchRequest(0, 0, LIMITS[requests % LIMITS.length], committed, List.of(selection)))
                .results()
                .get(0);
        for (int i = 0; i < from.size(); i++) {
            ScanFetchResponse.Shard shard = result.shards().get(i);
            if (shard.error() == Errors.NONE) {
                oracle.check(topic.id(), selection.partitions().minus(result.moved()), from.get(i), shard);
                positions.put(shard.next().shard(), shard.next());
            }
        }
    }

    private static ScanFetchResponse call(SimBroker broker, ScanFetchRequest request) {
        ShardAccess shards = (shardId, look, onDone) -> {
            if (broker.shard(shardId) != null) {
                SimReads reads = new SimReads(broker.shard(shardId));
                look.run(reads, reads);
            }
            onDone.run();
        };
        Receiver receiver = new Receiver();
        var service = new ScanService(
                shards,
                broker.transactions().metadata(),
                Authorizer.ALLOW_ALL,
                Runnable::run,
                new FetchLimits(MAX_BYTES, SharedBudget.UNLIMITED, SharedBudget.UNLIMITED, 0, MAX_BYTES),
                new FetchBudget(MAX_BYTES),
                ResponseBudget.UNLIMITED,
                context -> ReadQuota.NONE,
                receiver);
        var connection = new ConnectionState(
                0, "", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), Principal.ANONYMOUS);
        new ScanFetchHandler(service)
                .handle(new RequestContext(connection, ScanApis.SCAN_FETCH, ScanApis.VERSION, "", request, receiver));
        return receiver.response;
    }

    /** Keeps the response, and ignores the metrics. */
    private static final class Receiver implements ReplySink, TrafficListener {
        private ScanFetchResponse response;

        @Override
        public void reply(RequestContext request, ApiMessage message) {
            response = (ScanFetchResponse) message;
        }

        @Override
        public void replyNothing(RequestContext request) {
            close(request, "no response");
        }

        @Override
        public void close(RequestContext request, String reason) {
            throw new IllegalStateException(reason);
        }

        @Override
        public void produced(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void fetched(Uuid topicId, int partition, int shardId, long bytes) {}

        @Override
        public void rejected(ApiKeys api, Errors error) {}
    }
}
