package io.braid.simulation.scale;

import io.braid.broker.metadata.WatchHistory;
import io.braid.client.routing.RoutingTable;
import io.braid.controller.Command;
import io.braid.quorum.MetadataFeed;
import io.braid.quorum.message.FetchMetadataResponse;
import io.braid.quorum.message.VendorResponse.Leader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Measures the {@link Costs} of the production code at a cluster size, using a change of one metadata record and a
 * broker loss as data points.
 */
final class CostMeasurement {
    private static final int REPETITIONS = 31;

    private final Metadata metadata;
    private final Change small;
    private final Change large;
    private final WatchedTopics subscription;

    CostMeasurement(Metadata metadata, Population population) {
        this.metadata = metadata;
        this.subscription = population.kinds().get(0);
        this.small = applied(new Command.AllocateProducerIds(0, metadata.epoch(0)));
        this.large = applied(new Command.FenceBroker(0, metadata.epoch(0)));
    }

    private Change applied(Command command) {
        Metadata fork = metadata.fork();
        fork.apply(command);
        return fork.takeChanges().get(0);
    }

    Costs measure() {
        int few = small.records().size();
        int many = large.records().size();
        ByteBuffer first = firstResponse();
        ByteBuffer update = brokerLossResponse();
        RoutingTable table = subscription.tableOf(metadata.image());
        return new Costs(
                Costs.STATED.messageNs(),
                Costs.STATED.raftEntryNs(),
                Costs.Linear.through(
                        few,
                        metadata.cost(small.command(), REPETITIONS).ns(),
                        many,
                        metadata.cost(large.command(), REPETITIONS).ns()),
                feed(),
                Costs.Linear.through(small.delta().length, encode(small), large.delta().length, encode(large)),
                Costs.Linear.through(few, apply(small), many, apply(large)),
                Costs.Linear.through(few, difference(small), many, difference(large)),
                Costs.Linear.through(0, 0, first.remaining(), ns(this::firstResponse)),
                Costs.Linear.through(
                        update.remaining(),
                        ns(() -> WatchedTopics.apply(table, update)),
                        first.remaining(),
                        ns(() -> WatchedTopics.apply(RoutingTable.EMPTY, first))),
                Costs.STATED.heartbeatNs());
    }

    private long feed() {
        MetadataFeed feed = new MetadataFeed();
        feed.replace(large.before());
        feed.add(large.before(), large.after(), large.records());
        return ns(() -> feed.after(large.before().version(), 8 << 20));
    }

    private static long encode(Change change) {
        List<byte[]> batches = List.of(change.delta());
        return ns(() -> WatchedTopics.encode(FetchMetadataResponse.of(batches, Leader.UNKNOWN)));
    }

    private static long apply(Change change) {
        return ns(() -> change.applyTo(change.before()));
    }

    private static long difference(Change change) {
        return ns(() -> WatchHistory.between(change.before(), change.after()));
    }

    private ByteBuffer firstResponse() {
        return WatchedTopics.respond(subscription.firstRequest(), metadata.image(), Optional.empty());
    }

    /** Returns the watch response for a broker loss. */
    private ByteBuffer brokerLossResponse() {
        return WatchedTopics.respond(
                subscription.request(large.before().version()),
                large.after(),
                Optional.of(WatchHistory.between(large.before(), large.after())));
    }

    private static long ns(Supplier<?> operation) {
        return Measured.of(REPETITIONS, operation::get).ns();
    }
}
