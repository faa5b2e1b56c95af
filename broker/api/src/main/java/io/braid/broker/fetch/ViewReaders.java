package io.braid.broker.fetch;

import io.braid.broker.component.Component;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.Scheduler;
import io.braid.broker.peer.PeerHandlers;
import io.braid.broker.peer.ReplicationApis;
import io.braid.broker.peer.ViewReadersRequest;
import io.braid.broker.peer.ViewReadersResponse;
import io.braid.broker.replication.PeerCalls;
import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.GroupMember;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** Collects the readers of a view from all brokers, for {@link ViewConsumers}. Thread-safe and non-blocking. */
public final class ViewReaders implements Component {
    private static final long POLL_MS = 2_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Queries the groups that this broker coordinates. */
    public interface Groups {
        /** Returns the members of the groups that subscribe to a view. Fails if a group may be missing. */
        CompletableFuture<List<GroupMember>> subscribedClients(Uuid viewId, String name);
    }

    private final int brokerId;
    private final MetadataSource metadata;
    private final PeerCalls peers;
    private final ViewConsumers consumers;
    private final Groups groups;
    private volatile CompletableFuture<?> storing = CompletableFuture.completedFuture(null);

    public ViewReaders(int brokerId, MetadataSource metadata, PeerCalls peers, FetchHandler fetch, Groups groups) {
        this.brokerId = brokerId;
        this.metadata = metadata;
        this.peers = peers;
        this.consumers = fetch.viewConsumers();
        this.groups = groups;
    }

    @Override
    public void addTo(PeerHandlers handlers) {
        handlers.respond(ReplicationApis.VIEW_READERS, ViewReadersRequest.class, this::local);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(POLL_MS, this::poll);
    }

    private void poll() {
        consumers.poll(this::collect);
        if (storing.isDone()) {
            consumers.toStore().ifPresent(command -> storing = metadata.submit(command));
        }
    }

    private CompletableFuture<ViewReadersResponse> local(ViewReadersRequest request) {
        Map<String, Integer> readers = consumers.readersOf(request.viewId());
        Map<String, Integer> connections = consumers.connectionsOf(request.viewId());
        return groups.subscribedClients(request.viewId(), request.name())
                .thenApply(clients -> new ViewReadersResponse(
                        true,
                        readers,
                        clients.stream()
                                .map(member -> ViewConsumers.consumerOf(member.host(), member.client()))
                                .toList(),
                        connections))
                .exceptionally(failure -> new ViewReadersResponse(false, readers, List.of(), connections));
    }

    private CompletableFuture<ViewReadersResponse> collect(TopicImage view) {
        ClusterImage image = metadata.image();
        ViewReadersRequest request = new ViewReadersRequest(view.id(), view.name());
        CompletableFuture<ViewReadersResponse> all = local(request);
        if (image.metadataVersion() < MetadataVersion.VIEW_READERS) {
            return all;
        }
        for (int broker : image.runningBrokerIds()) {
            if (broker != brokerId) {
                all = all.thenCombine(
                        peers.send(broker, ReplicationApis.VIEW_READERS, request, TIMEOUT)
                                .thenApply(ViewReadersResponse.class::cast)
                                .exceptionally(
                                        failure -> new ViewReadersResponse(false, Map.of(), List.of(), Map.of())),
                        ViewReaders::merge);
            }
        }
        return all;
    }

    static ViewReadersResponse merge(ViewReadersResponse a, ViewReadersResponse b) {
        Map<String, Integer> readers = new HashMap<>(a.readers());
        b.readers().forEach((application, partitions) -> readers.merge(application, partitions, Math::min));
        Map<String, Integer> connections = new HashMap<>(a.connections());
        b.connections().forEach((consumer, count) -> connections.merge(consumer, count, Math::max));
        return new ViewReadersResponse(
                a.complete() && b.complete(),
                readers,
                Stream.concat(a.members().stream(), b.members().stream()).toList(),
                connections);
    }
}
