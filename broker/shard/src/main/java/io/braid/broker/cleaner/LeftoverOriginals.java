package io.braid.broker.cleaner;

import io.braid.broker.config.TopicSettingsCache;
import io.braid.broker.move.MoveEnvironment;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.SurvivorsRequest;
import io.braid.broker.peer.SurvivorsResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.TopicImage;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.image.placement.ShardImage;
import io.braid.log.compact.Original;
import io.braid.log.compact.Survivors;
import io.braid.protocol.runtime.NodeRuntime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Connects the leftovers that views read to the homes of their partitions, whose compaction they follow. Used by the cleaner's thread. */
public record LeftoverOriginals(
        NodeRuntime runtime,
        int brokerId,
        MoveEnvironment moves,
        TopicSettingsCache settings,
        SurvivorReads local,
        PeerCalls peers) {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Returns the homes of a shard's leftovers that have ever been compacted, whatever their current policy. Blocks, and omits
     * the homes whose leader does not respond.
     */
    List<Original> of(int shardId) {
        ClusterImage image = moves.image();
        List<Original> originals = new ArrayList<>();
        Set<Integer> unreachable = new HashSet<>();
        for (CopyKey copy : moves.work().of(shardId)) {
            TopicImage topic = image.topic(copy.topicId()).orElse(null);
            Relocation relocation = topic == null ? null : topic.relocations().of(copy.storedAs());
            if (relocation == null || !isViewedLeftover(relocation, copy.storedAs())) {
                continue;
            }
            Location home = relocation.home();
            int leader = image.shard(home.shardId()).orElseThrow().leader();
            if (leader == ShardImage.NO_LEADER || unreachable.contains(leader)) {
                continue;
            }
            try {
                long end = send(leader, new SurvivorsRequest(topic.id(), home, SurvivorsRequest.END))
                        .join()
                        .endOffset();
                if (end > 0) {
                    originals.add(new Original(
                            topic.id(),
                            copy.storedAs(),
                            settings.of(image, topic).compaction(),
                            end,
                            from -> survivors(leader, new SurvivorsRequest(topic.id(), home, from))));
                }
            } catch (CompletionException e) {
                unreachable.add(leader);
            }
        }
        return originals;
    }

    private static boolean isViewedLeftover(Relocation relocation, int storedAs) {
        return relocation.home().storedAs() != storedAs && relocation.viewFrom(storedAs) != Relocation.Leftover.UNUSED;
    }

    private CompletableFuture<Survivors> survivors(int leader, SurvivorsRequest request) {
        return send(leader, request).thenApply(response -> {
            response.error().maybeThrow();
            return new Survivors(request.fromOffset(), response.endOffset(), response.present());
        });
    }

    private CompletableFuture<SurvivorsResponse> send(int leader, SurvivorsRequest request) {
        return leader == brokerId
                ? runtime.orTimeout(local.serve(request), TIMEOUT)
                : peers.send(leader, ReplicationApis.SURVIVORS, request, TIMEOUT)
                        .thenApply(SurvivorsResponse.class::cast);
    }
}
