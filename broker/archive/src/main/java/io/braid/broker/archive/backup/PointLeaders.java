package io.braid.broker.archive.backup;

import io.braid.broker.archive.point.PointId;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.peer.BackupStepRequest;
import io.braid.broker.peer.BackupStepRequest.Step;
import io.braid.broker.peer.BackupStepResponse;
import io.braid.broker.shard.LogHistory;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.image.EmptyPools;
import io.braid.image.placement.ShardImage;
import io.braid.protocol.message.ByteReader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** Sends the steps of one restore point to the leaders of one metadata image. Owned by one thread; blocks. */
final class PointLeaders {
    static final Duration STEP_TIMEOUT = Duration.ofSeconds(10);
    private static final long POLL_MS = 500;

    /** Sends a step to a broker, which may be this one. */
    interface Brokers {
        CompletableFuture<BackupStepResponse> send(int brokerId, BackupStepRequest request, Duration timeout);
    }

    private final MetadataSource metadata;
    private final Brokers brokers;
    private final ClusterImage image;
    private final PointId id;
    private final Map<Integer, List<BackupStepRequest.Shard>> shardsByLeader = new TreeMap<>();

    PointLeaders(MetadataSource metadata, Brokers brokers) {
        this.metadata = metadata;
        this.brokers = brokers;
        this.image = metadata.image();
        this.id = PointId.create(
                metadata.runtime(), image.clusterId(), metadata.runtime().wallMs());
        for (ShardImage shard : image.shards()) {
            if (shard.leader() != ShardImage.NO_LEADER) {
                shardsByLeader
                        .computeIfAbsent(shard.leader(), leader -> new ArrayList<>())
                        .add(new BackupStepRequest.Shard(shard.id(), shard.leaderEpoch()));
            }
        }
    }

    ClusterImage image() {
        return image;
    }

    PointId id() {
        return id;
    }

    /** Returns a shard that a point needs and that has no leader. A restore creates the shards of empty pools empty. */
    Optional<ShardImage> leaderless() {
        Set<Integer> omitted = EmptyPools.offlineShards(image);
        return image.shards().stream()
                .filter(shard -> shard.leader() == ShardImage.NO_LEADER && !omitted.contains(shard.id()))
                .findFirst();
    }

    void abandon() {
        for (int broker : shardsByLeader.keySet()) {
            var unused = send(broker, Step.ABANDON, STEP_TIMEOUT);
        }
    }

    /**
     * Returns the histories of the shards that have leaders. A replaced leader that still has the old metadata also
     * responds. Its log lacks later records, and has records that its successor may have lost.
     */
    Map<Integer, LogHistory> histories() throws IOException, InterruptedException {
        Map<Integer, LogHistory> logs = new HashMap<>();
        collect(Step.HISTORY, STEP_TIMEOUT, LogHistory::read).forEach(log -> logs.put(log.shardId(), log));
        try {
            if (!metadata.catchUp().get()) {
                throw new IOException("the controllers did not confirm the leaders; see braid health");
            }
        } catch (ExecutionException e) {
            throw new IOException(Backups.reason(e), e);
        }
        for (ShardImage now : metadata.image().shards()) {
            if (logs.containsKey(now.id())
                    && image.shard(now.id()).orElseThrow().leaderEpoch() != now.leaderEpoch()) {
                throw new IOException("shard " + now.id() + " got a new leader during the comparison; try again");
            }
        }
        return logs;
    }

    /** Performs a step, and joins the lists in the responses. */
    <T> List<T> collect(Step step, Duration timeout, Function<ByteReader, T> reader)
            throws IOException, InterruptedException {
        List<T> items = new ArrayList<>();
        for (BackupStepResponse response : perform(step, timeout)) {
            items.addAll(new ByteReader(response.uploaded()).readList(reader));
        }
        return items;
    }

    List<BackupStepResponse> perform(Step step, Duration timeout) throws IOException, InterruptedException {
        Map<Integer, CompletableFuture<BackupStepResponse>> pending = new TreeMap<>();
        shardsByLeader.keySet().forEach(broker -> pending.put(broker, send(broker, step, timeout)));
        List<BackupStepResponse> responses = new ArrayList<>();
        for (var entry : pending.entrySet()) {
            BackupStepResponse response = await(entry.getKey(), entry.getValue());
            if (!response.problem().isEmpty()) {
                throw new IOException("broker " + entry.getKey() + ": " + response.problem());
            }
            responses.add(response);
        }
        return responses;
    }

    private CompletableFuture<BackupStepResponse> send(int broker, Step step, Duration timeout) {
        return brokers.send(
                broker, new BackupStepRequest(id.clusterId(), id.name(), step, shardsByLeader.get(broker)), timeout);
    }

    /** Watches the metadata as well, because a host that loses power closes no connection. */
    private BackupStepResponse await(int broker, CompletableFuture<BackupStepResponse> response)
            throws InterruptedException {
        while (true) {
            try {
                return response.get(POLL_MS, TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                return new BackupStepResponse(Backups.reason(e));
            } catch (TimeoutException e) {
                if (metadata.image().broker(broker).map(BrokerImage::fenced).orElse(true)) {
                    return new BackupStepResponse("the broker has stopped");
                }
            }
        }
    }
}
