package io.braid.broker.mirror.feed;

import io.braid.broker.access.Authorizer;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.feed.BrokerView;
import io.braid.broker.feed.ChangeJournal;
import io.braid.broker.feed.ChangesRequest;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.ChangesResponse.Leader;
import io.braid.broker.feed.ChangesResponse.Part;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.feed.FeedCursor;
import io.braid.broker.group.service.GroupCoordinator;
import io.braid.broker.handler.Futures;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.metadata.WatchHistory;
import io.braid.broker.shard.ShardChanges;
import io.braid.image.BrokerImage;
import io.braid.image.ClusterImage;
import io.braid.protocol.memory.HeapLoan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * Registers the handlers of the change feeds.
 *
 * @param leased returns whether the controllers have acknowledged this broker within the session timeout
 * @param history the recent changes of the metadata
 * @param journalHeap half is for the journals of the shards, and half for those of the group coordinator
 * @param background runs work that would stall an event loop
 * @param readers run work that may wait for a disk
 */
public record FeedHandlers(
        NodeConfig config,
        MetadataSource metadata,
        BooleanSupplier leased,
        WatchHistory history,
        Authorizer authorizer,
        ShardChanges shards,
        GroupCoordinator groups,
        HeapLoan journalHeap,
        Executor background,
        Executor readers) {

    public void addTo(HandlerTable.Builder table) {
        table.vendor(FeedApis.api(FeedApis.PARTITION_CHANGES), new PartitionChangesHandler(this))
                .vendor(FeedApis.api(FeedApis.SHARD_PARTITIONS), new ShardPartitionsHandler(this))
                .vendor(FeedApis.api(FeedApis.OFFSET_CHANGES), new OffsetChangesHandler(this))
                .vendor(FeedApis.api(FeedApis.TOPIC_CHANGES), new TopicChangesHandler(this))
                .vendor(FeedApis.api(FeedApis.RULES), new RulesHandler(this))
                .vendor(FeedApis.api(FeedApis.SCHEMAS), new SchemasHandler(this))
                .vendor(FeedApis.api(FeedApis.SYNC_ERASURES), new ErasuresHandler(this));
    }

    int nodeId() {
        return config.node().nodeId();
    }

    BrokerView view(ClusterImage image) {
        List<Integer> live = image.brokers().stream()
                .filter(broker -> !broker.fenced())
                .map(BrokerImage::id)
                .toList();
        return new BrokerView(nodeId(), image.version(), leased.getAsBoolean() && live.contains(nodeId()), live);
    }

    /**
     * Reads the journals of the streams that this broker leads, which share the response and the heap budget equally.
     *
     * @param journal returns empty if this broker no longer leads the stream
     * @param part converts a journal's page, on the background pool
     */
    <P> CompletableFuture<ChangesResponse> changes(
            ChangesRequest request,
            BrokerView view,
            List<Leader> leaders,
            BiFunction<Integer, ChangeJournal.Read, CompletableFuture<Optional<P>>> journal,
            BiFunction<Leader, P, Part> part) {
        List<Leader> led =
                leaders.stream().filter(one -> one.broker() == view.broker()).toList();
        List<CompletableFuture<List<Part>>> parts = new ArrayList<>();
        for (Leader leader : led) {
            parts.add(journal.apply(leader.stream(), read(request.cursor(leader.stream()), led.size()))
                    .thenApplyAsync(
                            found -> found.map(page -> part.apply(leader, page)).stream()
                                    .toList(),
                            background));
        }
        return Futures.concat(parts).thenApply(all -> new ChangesResponse(request.apiKey(), view, leaders, all));
    }

    private ChangeJournal.Read read(FeedCursor after, int streams) {
        return new ChangeJournal.Read(
                after,
                metadata.runtime().fastRandom().nextLong() | 1,
                Math.max(1, FeedApis.PAGE_ITEMS / streams),
                journalHeap.take() / 2 / streams);
    }
}
