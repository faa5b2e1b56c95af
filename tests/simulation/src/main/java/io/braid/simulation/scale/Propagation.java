package io.braid.simulation.scale;

import io.braid.broker.metadata.WatchHistory;
import io.braid.client.routing.RoutingTable;
import io.braid.image.ClusterImage;
import io.braid.simulation.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Propagates one set of changes over a modeled network, from the active controller to all live brokers and from there
 * to the clients. All brokers and clients start with the image from before the changes, and clients connect only to
 * live brokers. Single use.
 */
final class Propagation {
    private static final long MAX_EVENTS = 200_000_000;

    /** An update for a client: the size of the response and the resulting routing table. */
    record Update(long bytes, RoutingTable table) {}

    private record UpdateKey(int kind, long after, long version) {}

    private record Versions(long from, long to) {}

    private record ConcernKey(WatchedTopics subscription, long before, long after) {}

    private final ClusterSize size;
    final ChangeSet wave;
    final Fabric fabric;
    final Host leader = new Host(0);
    /** The live brokers. */
    final List<Follower> followers = new ArrayList<>();

    private final List<Watcher> watchers = new ArrayList<>();
    private final Map<Long, Integer> changeAfter = new HashMap<>();
    private final long[] committedNs;
    private final SharedResults<UpdateKey, Update> updates;
    private final SharedResults<ConcernKey, Boolean> concerns;
    private final SharedResults<Versions, WatchHistory.Difference> differences;
    final DelaySamples brokerDelays = new DelaySamples();
    final DelaySamples clientDelays = new DelaySamples();
    private int brokersUpToDate;
    long clientBytes;
    long clientResponses;
    long lastCommitNs;

    /** @param sharing whether to use {@link SharedResults} across machines */
    Propagation(ClusterSize size, ChangeSet wave, Population population, Costs costs, long seed, boolean sharing) {

        this.size = size;
        this.wave = wave;
        this.fabric = new Fabric(new SeededRandom(seed), costs);
        this.updates = new SharedResults<>(sharing);
        this.concerns = new SharedResults<>(sharing);
        this.differences = new SharedResults<>(sharing);
        this.committedNs = new long[wave.changes().size()];
        for (int i = 0; i < committedNs.length; i++) {
            changeAfter.put(wave.changes().get(i).before().version(), i);
        }
        for (int id = 0; id < size.brokers(); id++) {
            if (!wave.dead().contains(id)) {
                followers.add(new Follower(id, new Host(id % size.racks()), this, wave.before()));
            }
        }
        List<RoutingTable> tables = population.tables(wave.before());
        for (int i = 0; i < population.clients(); i++) {
            int kind = i % population.kinds().size();
            Follower broker = followers.get(i % followers.size());
            Watcher watcher =
                    new Watcher(new Host(-1), kind, population.kinds().get(kind), this, broker, tables.get(kind));
            watchers.add(watcher);
            broker.park(watcher);
        }
    }

    ClusterImage before() {
        return wave.before();
    }

    /** Returns the number of brokers, including dead ones. */
    int brokers() {
        return size.brokers();
    }

    /** Whether every live broker has all changes. */
    boolean complete() {
        return brokersUpToDate == followers.size();
    }

    /** Commits the changes one after another and runs until no events remain. */
    PropagationResult run(Function<Propagation, Dissemination> way) {
        Dissemination dissemination = way.apply(this);
        commit(0, dissemination);
        while (fabric.step()) {
            if (fabric.events() > MAX_EVENTS) {
                throw new IllegalStateException("propagation does not terminate: " + dissemination.name());
            }
        }
        check();
        return new PropagationResult(this, dissemination);
    }

    private void commit(int number, Dissemination dissemination) {
        Change change = wave.changes().get(number);
        long cost = fabric.costs.raftEntryNs()
                + fabric.costs.command().of(change.records().size());
        fabric.work(leader, Host.Worker.RAFT, cost, () -> {
            committedNs[number] = fabric.nowNs();
            lastCommitNs = fabric.nowNs();
            dissemination.onCommitted(change);
            if (number + 1 < wave.changes().size()) {
                commit(number + 1, dissemination);
            }
        });
    }

    /** Called when a broker's image advances from one version to another. */
    void onReached(long from, long to) {
        for (int i = changeAfter.get(from); i < committedNs.length; i++) {
            if (wave.changes().get(i).after().version() > to) {
                return;
            }
            brokerDelays.add(fabric.nowNs() - committedNs[i]);
        }
        brokersUpToDate++;
    }

    /** Called when a client's routing table reflects at least the first change after the given version. */
    void onClientUpdated(long after) {
        clientDelays.add(fabric.nowNs() - committedNs[changeAfter.get(after)]);
    }

    WatchHistory.Difference difference(ClusterImage before, ClusterImage after) {
        return differences.get(
                new Versions(before.version(), after.version()), () -> WatchHistory.between(before, after));
    }

    boolean concerns(
            WatchedTopics subscription, WatchHistory.Difference difference, ClusterImage before, ClusterImage after) {
        return concerns.get(
                new ConcernKey(subscription, before.version(), after.version()),
                () -> subscription.concernedBy(difference, after));
    }

    Update updates(Watcher watcher, ClusterImage image, WatchHistory history) {
        long after = watcher.table.version();
        Update update = updates.get(new UpdateKey(watcher.kind, after, image.version()), () -> {
            ByteBuffer response = WatchedTopics.respond(
                    watcher.subscription.request(after),
                    image,
                    history.since(after, image).difference());
            return new Update(response.remaining(), WatchedTopics.apply(watcher.table, response));
        });
        clientBytes += update.bytes();
        clientResponses++;
        return update;
    }

    /** Checks that every broker and client has the final state. */
    private void check() {
        Set<ClusterImage> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Follower follower : followers) {
            if (seen.add(follower.image) && !follower.image.equals(wave.after())) {
                throw new IllegalStateException(
                        "the image of broker " + follower.id + " differs from the controller's");
            }
        }
        Set<RoutingTable> tables = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Watcher watcher : watchers) {
            if (tables.add(watcher.table)) {
                watcher.subscription.check(watcher.table, wave.after());
            }
        }
    }
}
