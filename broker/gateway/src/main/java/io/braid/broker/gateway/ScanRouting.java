package io.braid.broker.gateway;

import io.braid.protocol.scan.LocateOffsetsRequest;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.scan.ScanFetchRequest;
import io.braid.protocol.scan.ShardPosition;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Chooses the broker for the requests of scans. A gateway neither splits nor holds them: the client learns the leaders
 * of the shards from the watch, and uses one connection for each leader. Stateless.
 */
final class ScanRouting {
    private ScanRouting() {}

    /** Excludes ResumePoints, which goes to a coordinator. */
    static boolean serves(short key) {
        return key == ScanApis.SCAN_FETCH || key == ScanApis.LOCATE_OFFSETS || key == ScanApis.LIST_MATCHES;
    }

    /** Returns the leader of the first shard that has one, or else this broker. That broker rejects the shards of others. */
    static int broker(ClusterMap map, ApiMessage request) {
        return shards(request)
                .filter(id -> id >= 0)
                .flatMap(id -> map.image().shard(id).stream())
                .map(shard -> map.alive(shard.leader()))
                .filter(leader -> leader != Routing.NO_BROKER)
                .findFirst()
                .orElse(map.self());
    }

    private static Stream<Integer> shards(ApiMessage request) {
        if (request instanceof ScanFetchRequest scan) {
            return scan.selections().stream()
                    .flatMap(selection -> selection.positions().stream())
                    .map(ShardPosition::shard);
        }
        return request instanceof LocateOffsetsRequest locate ? locate.shards().stream() : Stream.empty();
    }
}
