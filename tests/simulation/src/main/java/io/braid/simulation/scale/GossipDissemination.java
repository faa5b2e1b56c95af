package io.braid.simulation.scale;

import io.braid.image.ClusterImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Spreads metadata by gossip, for comparison with {@link PullDissemination}. The active controller sends each delta to
 * a few brokers, and each broker forwards a new delta to the same number of random unfenced brokers (infect and die,
 * Demers 1987). Anti-entropy fills the gaps: each broker periodically requests missing deltas from a peer. The
 * controller is queried as often as any broker, because no broker has a delta that the controller sent only to dead
 * brokers.
 */
final class GossipDissemination implements Dissemination {
    private static final long ANTI_ENTROPY_NS = 100_000_000;
    private static final int DIGEST_BYTES = 16;
    private static final int HEADER_BYTES = 24;
    private static final int TRIES = 20;

    private final Propagation world;
    private final int fanOut;
    private final SharedResults<Long, ClusterImage> images;
    private final List<Peer> peers = new ArrayList<>();
    private final Map<Integer, Peer> running = new HashMap<>();
    private final List<Change> committed = new ArrayList<>();
    private ClusterImage leaderImage;
    private long messages;
    private long redundantMessages;
    private long redundantBytes;
    private long lostMessages;
    private long peerBytes;
    private long repairs;
    private int maxHops;

    /** The gossip state of one broker. */
    private static final class Peer {
        final Follower follower;
        /** Out-of-order changes, by the version that they follow. */
        final Map<Long, Change> early = new HashMap<>();
        /** The version of the latest change submitted to the applying thread. */
        long queued;

        Peer(Follower follower) {
            this.follower = follower;
            this.queued = follower.image.version();
        }

        boolean has(Change change) {
            return change.after().version() <= queued
                    || early.containsKey(change.before().version());
        }
    }

    GossipDissemination(Propagation world, int fanOut, boolean sharing) {
        this.world = world;
        this.fanOut = fanOut;
        this.images = new SharedResults<>(sharing);
        this.leaderImage = world.before();
        for (Follower follower : world.followers) {
            Peer peer = new Peer(follower);
            peers.add(peer);
            running.put(follower.id, peer);
            long first = world.fabric.chance.between(0, ANTI_ENTROPY_NS);
            world.fabric.at(first, () -> antiEntropy(peer));
        }
    }

    @Override
    public String name() {
        return "gossip-" + fanOut;
    }

    @Override
    public void onCommitted(Change change) {
        committed.add(change);
        leaderImage = change.after();
        for (int i = 0; i < fanOut; i++) {
            send(world.leader, pick(leaderImage, -1), change, 1);
        }
    }

    private void send(Host from, int to, Change change, int hops) {
        messages++;
        Peer peer = running.get(to);
        long bytes = (long) change.delta().length + HEADER_BYTES;
        peerBytes += bytes;
        if (peer == null) {
            lostMessages++;
            world.fabric.lose(from, bytes);
            return;
        }
        world.fabric.send(from, peer.follower.host, bytes, () -> onGossip(peer, change, hops));
    }

    private void onGossip(Peer peer, Change change, int hops) {
        if (peer.has(change)) {
            redundantMessages++;
            redundantBytes += change.delta().length + HEADER_BYTES;
            return;
        }
        maxHops = Math.max(maxHops, hops);
        Follower follower = peer.follower;
        for (int i = 0; i < fanOut; i++) {
            send(follower.host, pick(follower.image, follower.id), change, hops + 1);
        }
        enqueue(peer, change);
    }

    /** Applies a change once all earlier changes are applied. */
    private void enqueue(Peer peer, Change change) {
        peer.early.put(change.before().version(), change);
        for (Change next = peer.early.remove(peer.queued); next != null; next = peer.early.remove(peer.queued)) {
            Change applied = next;
            peer.queued = next.after().version();
            int records = next.records().size();
            world.fabric.work(
                    peer.follower.host,
                    Host.Worker.METADATA,
                    world.fabric.costs.apply().of(records),
                    () -> peer.follower.advance(apply(peer.follower.image, applied), records));
        }
    }

    private ClusterImage apply(ClusterImage have, Change change) {
        return images.get(have.version(), () -> change.applyTo(have));
    }

    private void antiEntropy(Peer peer) {
        if (world.complete()) {
            return;
        }
        int brokers = world.brokers();
        if (world.fabric.chance.below(brokers + 1) == brokers) {
            requestRepair(peer, world.leader, () -> leaderImage.version());
        } else {
            Peer other = running.get(pick(peer.follower.image, peer.follower.id));
            if (other != null) {
                requestRepair(peer, other.follower.host, () -> other.queued);
            }
        }
        world.fabric.at(world.fabric.nowNs() + ANTI_ENTROPY_NS, () -> antiEntropy(peer));
    }

    private void requestRepair(Peer peer, Host source, LongSupplier newest) {
        Host requester = peer.follower.host;
        long has = peer.queued;
        world.fabric.send(requester, source, DIGEST_BYTES, () -> {
            for (Change change : committed) {
                if (change.before().version() >= has && change.after().version() <= newest.getAsLong()) {
                    repairs++;
                    world.fabric.send(
                            source, requester, change.delta().length + HEADER_BYTES, () -> onRepair(peer, change));
                }
            }
        });
    }

    private void onRepair(Peer peer, Change change) {
        if (peer.has(change)) {
            redundantBytes += change.delta().length + HEADER_BYTES;
        } else {
            enqueue(peer, change);
        }
    }

    /** Picks an unfenced broker other than {@code butNot}, giving up after a few tries. */
    private int pick(ClusterImage image, int butNot) {
        int brokers = world.brokers();
        int picked = butNot;
        for (int i = 0; i < TRIES && (picked == butNot || isFenced(image, picked)); i++) {
            picked = world.fabric.chance.below(brokers);
        }
        return picked;
    }

    private static boolean isFenced(ClusterImage image, int broker) {
        return image.broker(broker).map(b -> b.fenced()).orElse(true);
    }

    @Override
    public void describe(Map<String, Object> into) {
        into.put("messages", messages);
        into.put("peerBytes", peerBytes);
        into.put("messagesLost", lostMessages);
        into.put("redundantMessages", redundantMessages);
        into.put("redundantBytes", redundantBytes);
        into.put("hops", maxHops);
        into.put("repairs", repairs);
    }
}
