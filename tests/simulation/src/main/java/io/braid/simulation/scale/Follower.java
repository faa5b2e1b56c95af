package io.braid.simulation.scale;

import io.braid.broker.metadata.WatchHistory;
import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.List;

/**
 * A broker that holds a metadata image and notifies its watching clients of changes. A {@link Dissemination} supplies
 * the newer images.
 */
final class Follower {
    final int id;
    final Host host;
    private final Propagation world;
    private final WatchHistory history = new WatchHistory();
    private final List<Watcher> waiting = new ArrayList<>();
    ClusterImage image;

    Follower(int id, Host host, Propagation world, ClusterImage image) {
        this.id = id;
        this.host = host;
        this.world = world;
        this.image = image;
    }

    /** Installs a newly built image and notifies the clients whose topics it affects. */
    void advance(ClusterImage next, int records) {
        ClusterImage before = image;
        WatchHistory.Difference difference = world.difference(before, next);
        history.add(before, next, difference);
        image = next;
        world.onReached(before.version(), next.version());
        Fabric fabric = world.fabric;
        fabric.work(host, Host.Worker.METADATA, fabric.costs.difference().of(records), () -> {
            List<Watcher> waited = new ArrayList<>(waiting);
            waiting.clear();
            for (Watcher watcher : waited) {
                boolean behind = watcher.table.version() < next.version();
                if (behind && world.concerns(watcher.subscription, difference, before, next)) {
                    notifyWatcher(watcher, before.version());
                } else {
                    waiting.add(watcher);
                }
            }
        });
    }

    /** Registers a client's initial watch. */
    void park(Watcher watcher) {
        waiting.add(watcher);
    }

    /** Handles a watch request: responds immediately if there is an update, otherwise parks the request. */
    void onWatch(Watcher watcher) {
        long after = watcher.table.version();
        if (after < image.version() && concerned(watcher, after)) {
            notifyWatcher(watcher, after);
        } else {
            waiting.add(watcher);
        }
    }

    private boolean concerned(Watcher watcher, long after) {
        WatchHistory.State state = history.since(after, image);
        return state.difference().isEmpty()
                || watcher.subscription.concernedBy(state.difference().get(), image);
    }

    private void notifyWatcher(Watcher watcher, long afterVersion) {
        ClusterImage current = image;
        Propagation.Update update = world.updates(watcher, current, history);
        Fabric fabric = world.fabric;
        fabric.work(
                host,
                Host.Worker.NETWORK,
                fabric.costs.watch().of(update.bytes()),
                () -> fabric.send(host, watcher.host, update.bytes(), () -> watcher.onUpdate(update, afterVersion)));
    }
}
