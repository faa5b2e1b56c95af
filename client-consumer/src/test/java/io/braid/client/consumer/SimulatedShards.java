package io.braid.client.consumer;

import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.PlacedTopic;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.ShardTable;
import io.braid.protocol.scan.RangeSet;
import io.braid.protocol.scan.ScanFetchResponse;
import io.braid.protocol.scan.ScannedBatches;
import io.braid.protocol.scan.ShardPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** The broker side of scans. Partition p of topic "t" is in shard p modulo {@link #SHARDS}. */
final class SimulatedShards {
    static final int SHARDS = 2;
    static final int PARTITIONS = 6;
    static final RangeSet ALL = RangeSet.range(0, PARTITIONS);

    private record Entry(int partition, MemoryRecords batch) {}

    final List<SimulatedLog> logs =
            Stream.generate(SimulatedLog::new).limit(PARTITIONS).toList();
    RangeSet moved = RangeSet.EMPTY;
    boolean storeIsDown;

    private final List<List<Entry>> entries = List.of(new ArrayList<>(), new ArrayList<>());
    private final Random random;
    private long version;

    SimulatedShards(Random random) {
        this.random = random;
    }

    void append(int partition) {
        entries.get(partition % SHARDS)
                .add(new Entry(partition, logs.get(partition).append(random)));
    }

    void elect(int shard, int leader) {
        for (int p = shard; p < PARTITIONS; p += SHARDS) {
            logs.get(p).leader = leader;
            logs.get(p).leaderEpoch++;
        }
    }

    RoutingTable routing() {
        return RoutingTable.EMPTY.with(new RoutingTable.Delta(
                ++version,
                true,
                "cluster",
                List.of(new BrokerNode(0, "a", 1, ""), new BrokerNode(1, "b", 1, "")),
                IntStream.range(0, SHARDS)
                        .mapToObj(s -> new ShardTable.Entry(s, logs.get(s).leader, logs.get(s).leaderEpoch))
                        .toList(),
                List.of(new PlacedTopic("t", Tables.ID, PARTITIONS, List.of(new PlacedTopic.Rule(0, 0, 0, 1, SHARDS)))),
                List.of()));
    }

    ScanFetchResponse respond(ScanFetches.Call call) {
        return new ScanFetchResponse(
                Errors.NONE,
                0,
                call.parts().stream()
                        .map(ScanFetches.Part::selection)
                        .map(selection -> {
                            RangeSet gone = moved.intersect(selection.partitions());
                            return new ScanFetchResponse.Result(
                                    Errors.NONE,
                                    gone.size(),
                                    gone,
                                    selection.positions().stream()
                                            .map(from -> scan(
                                                    call.broker(),
                                                    selection.partitions().minus(gone),
                                                    from))
                                            .toList());
                        })
                        .toList());
    }

    private ScanFetchResponse.Shard scan(int broker, RangeSet partitions, ShardPosition from) {
        if (logs.get(from.shard()).leader != broker) {
            return new ScanFetchResponse.Shard(Errors.NOT_LEADER_OR_FOLLOWER, from, -1, false, ScannedBatches.EMPTY);
        }
        if (storeIsDown) {
            return new ScanFetchResponse.Shard(Errors.KAFKA_STORAGE_ERROR, from, -1, false, ScannedBatches.EMPTY);
        }
        List<Entry> log = entries.get(from.shard());
        int to = Math.min(log.size(), (int) from.offset() + 1 + random.nextInt(8));
        ScannedBatches.Builder found = new ScannedBatches.Builder();
        for (Entry entry : log.subList((int) from.offset(), to)) {
            if (partitions.contains(entry.partition())) {
                found.add(
                        entry.partition(),
                        random.nextInt(30) == 0 ? ScannedBatches.Kind.UNSTABLE : ScannedBatches.Kind.READABLE,
                        0,
                        entry.batch().buffer(),
                        0);
            }
        }
        return new ScanFetchResponse.Shard(
                Errors.NONE, new ShardPosition(from.shard(), to, 0), log.size(), false, found.build());
    }
}
