package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest;
import io.braid.broker.peer.MoveResponse;
import io.braid.image.ClusterImage;
import io.braid.image.CopyKey;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import io.braid.log.table.PartitionKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** Runs the moves from and to one shard, and decides which writes they permit. Owned by the shard thread. */
public final class Mover {
    /** The number of partitions that leave a shard concurrently. Leftovers have the same limit. */
    private static final int MAX_RUNNING = 8;
    /** The limit that also counts stalled tasks. */
    private static final int MAX_TASKS = 256;

    private static final int COPIES_PER_POLL = 256;
    /** How often a leftover that views read follows the partition's log start offset. */
    private static final long REVISIT_MS = 2_000;

    private final MoveHost host;
    private final MoveEnvironment environment;
    private final NavigableSet<CopyKey> work;
    private final Arrivals arrivals;
    private final Map<CopyKey, Departure> departures = new TreeMap<>();
    private final Map<CopyKey, LeftoverCleanup> cleanups = new TreeMap<>();
    /** The viewed leftovers that the current pass has visited. */
    private final Set<CopyKey> visited = new HashSet<>();

    private Iterator<CopyKey> candidates = Collections.emptyIterator();
    private long revisitAtMs;

    public Mover(MoveHost host, MoveEnvironment environment) {
        this.host = host;
        this.environment = environment;
        this.work = environment.work().of(host.shardId());
        this.arrivals = new Arrivals(host, environment);
    }

    /** Takes over from the replica that this one replaces after a rebuild, whose switches may still be in flight. */
    public void inherit(Mover previous) {
        arrivals.inherit(previous.arrivals);
        previous.departures.forEach((key, departure) -> departures.put(key, departure.continuedOn(host)));
    }

    /** Advances the moves. Call after relevant metadata changes, and about ten times per second. */
    public void poll(long nowMs) {
        ClusterImage image = environment.image();
        arrivals.sweep(image);
        List<CopyKey> ended = removeEnded(departures, image);
        ended.addAll(removeEnded(cleanups, image));
        if (nowMs >= revisitAtMs) {
            visited.clear();
        }
        if (host.leaderEpoch() < 0) {
            return;
        }
        ended.forEach(key -> start(key, image, nowMs));
        if (!candidates.hasNext()) {
            candidates = work.iterator();
        }
        for (int i = 0; i < COPIES_PER_POLL && candidates.hasNext(); i++) {
            start(candidates.next(), image, nowMs);
        }
        departures.values().forEach(task -> task.poll(nowMs));
        cleanups.values().forEach(task -> task.poll(nowMs));
    }

    private static List<CopyKey> removeEnded(Map<CopyKey, ? extends MoveTask> tasks, ClusterImage image) {
        List<CopyKey> ended = new ArrayList<>();
        tasks.forEach((key, task) -> {
            if (!task.isWantedIn(image)) {
                ended.add(key);
            }
        });
        ended.forEach(key -> tasks.remove(key).stop());
        return ended;
    }

    private void start(CopyKey key, ClusterImage image, long nowMs) {
        Relocation relocation = key.relocationIn(image).orElse(null);
        Location here = key.locationIn(host.shardId());
        if (relocation == null || departures.containsKey(key) || cleanups.containsKey(key)) {
            return;
        }
        if (relocation.home().equals(here) && relocation.move().isPresent() && hasRoom(departures)) {
            departures.put(key, new Departure(host, environment, key, relocation, host.leaderEpoch()));
        }
        for (Relocation.Leftover leftover : relocation.leftovers()) {
            if (leftover.location().equals(here) && hasRoom(cleanups) && (!leftover.isViewed() || visited.add(key))) {
                revisitAtMs = nowMs + REVISIT_MS;
                cleanups.put(key, new LeftoverCleanup(host, environment, key, relocation));
            }
        }
    }

    private static boolean hasRoom(Map<CopyKey, ? extends MoveTask> tasks) {
        return tasks.size() < MAX_TASKS
                && tasks.values().stream().filter(task -> !task.isStalled()).count() < MAX_RUNNING;
    }

    public void handle(MoveRequest request, Consumer<MoveResponse> respond, long nowMs) {
        arrivals.handle(request, respond, nowMs);
    }

    public boolean hasDepartures() {
        return !departures.isEmpty();
    }

    /** Returns false if no move has affected the partition with this stored number. Does not look up the topic. */
    public boolean mayAffect(int storedAs) {
        return storedAs >= PartitionKey.FIRST_MOVED || !work.isEmpty() || hasDepartures();
    }

    /** Returns whether new appends to a partition should wait for its handover. */
    public boolean holdsAppends(CopyKey key, long nowMs) {
        Departure departure = departures.get(key);
        return departure != null && departure.holdsAppends(nowMs);
    }

    /** Returns whether a switch from or to a copy may be in flight, so that nothing may change the copy. */
    public boolean isUndecided(CopyKey key) {
        Departure departure = departures.get(key);
        return (departure != null && departure.isClosed()) || arrivals.isReady(key);
    }

    /** Returns whether clients may change a copy. */
    public boolean isWritable(CopyKey key) {
        Departure departure = departures.get(key);
        return (departure == null || !departure.isClosed()) && !key.isHiddenIn(environment.image());
    }

    public int epochOffset(CopyKey key) {
        return key.relocationIn(environment.image())
                .map(Relocation::epochOffset)
                .orElse(0);
    }

    /** Returns whether a move is filling a copy, which then receives its transaction markers from the source. */
    public boolean isIncoming(CopyKey key) {
        return key.incomingIn(environment.image()).isPresent();
    }
}
