package io.braid.simulation.archive;

import io.braid.broker.queue.core.DeadLetterBatch.Content;
import io.braid.log.store.MemoryStore.Fault;
import io.braid.log.store.ObjectStore;
import io.braid.log.store.ObjectStore.Listed;
import io.braid.log.store.StoreException;
import io.braid.simulation.SeededRandom;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Machine;
import io.braid.simulation.kernel.SimProcess;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The nodes' access to a {@link Bucket}. Requests take time, fail, lose their responses, return corrupt bytes or take effect late. */
final class FaultyStore extends Actor implements ObjectStore {
    static final long MAX_LATE_MS = 2_000;
    private static final List<Fault> FAULTS =
            List.of(Fault.DOWN, Fault.DENIED, Fault.LOST_RESPONSE, Fault.LATE, Fault.FLIPPED, Fault.BLOCKED);

    final List<Observer> observers = new ArrayList<>();
    private final Bucket bucket;
    private final long graceMs;
    private final SeededRandom random;
    private final SimProcess server;
    private final List<Predicate<Machine>> outages = new ArrayList<>();
    private int storms;
    private boolean faulty;

    /** Checks the changes of the nodes, just after they take effect. */
    interface Observer {
        void onPut(String key, byte[] bytes) throws StoreException;

        void onDeleted(String key);
    }

    private interface Effect {
        void apply() throws StoreException;
    }

    FaultyStore(Cluster cluster, Bucket bucket, long graceMs) {
        super(cluster);
        this.bucket = bucket;
        this.graceMs = graceMs;
        random = world.random("store");
        server = world.newProcess("store");
    }

    void setFaulty(boolean enabled) {
        faulty = enabled;
    }

    void endOutages() {
        outages.clear();
    }

    void outage(SeededRandom choices) throws InterruptedException {
        Predicate<Machine> affected =
                choices.oneIn(2) ? cluster.machines::contains : choices.pick(cluster.machines)::equals;
        outages.add(affected);
        Thread.sleep(choices.between(100, 5_000));
        outages.remove(affected);
    }

    void storm(SeededRandom choices) throws InterruptedException {
        storms++;
        Thread.sleep(choices.between(100, 4_000));
        storms--;
    }

    @Override
    public void put(String key, Content content) throws StoreException {
        byte[] bytes;
        try (InputStream in = content.open()) {
            bytes = in.readAllBytes();
        } catch (IOException e) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, "cannot write " + key + ": " + e, e);
        }
        // Pins and segments are a small share of all requests, so they need higher rates.
        Fault fault =
                faulty && key.contains("/pins/") && random.oneIn(10) ? Fault.BLOCKED : draw(key.endsWith(".segment"));
        request(fault, "PUT " + key, () -> {
            bucket.put(key, bytes);
            trace("stored ", key);
            for (Observer observer : observers) {
                observer.onPut(key, bytes);
            }
        });
    }

    @Override
    public void delete(Collection<String> keys) throws StoreException {
        Fault fault = draw(false);
        boolean partial = fault == Fault.LOST_RESPONSE && random.oneIn(2);
        List<String> deleted =
                keys.stream().filter(key -> !partial || random.oneIn(2)).toList();
        request(fault, "DELETE", () -> {
            for (String key : deleted) {
                bucket.delete(key);
                trace("deleted ", key);
                observers.forEach(observer -> observer.onDeleted(key));
            }
        });
    }

    private void trace(String change, String key) {
        if (!key.contains("/writers/")) {
            world.log(change + key);
        }
    }

    @Override
    public void read(String key, long position, ByteBuffer target) throws StoreException {
        Fault fault = request(draw(false), "GET " + key, () -> {});
        ByteBuffer range = target.slice();
        bucket.store.read(key, position, target);
        corrupt(fault, range);
    }

    @Override
    public byte[] get(String key, int maxBytes) throws StoreException {
        Fault fault = request(draw(false), "GET " + key, () -> {});
        byte[] bytes = bucket.store.get(key, maxBytes);
        corrupt(fault, ByteBuffer.wrap(bytes));
        return bytes;
    }

    private void corrupt(Fault fault, ByteBuffer response) {
        if (fault == Fault.FLIPPED && response.hasRemaining()) {
            int at = random.below(response.limit());
            response.put(at, (byte) ~response.get(at));
        }
    }

    @Override
    public void list(String prefix, Consumer<Listed> visitor) throws StoreException {
        request(draw(false), "LIST " + prefix, () -> {});
        bucket.store.list(prefix, visitor);
    }

    private Fault draw(boolean often) {
        if (outages.stream()
                .anyMatch(affected -> cluster.caller().filter(affected).isPresent())) {
            return Fault.DOWN;
        }
        return faulty && random.oneIn(often || storms > 0 ? 6 : 300) ? random.pick(FAULTS) : Fault.NONE;
    }

    private Fault request(Fault fault, String description, Effect effect) throws StoreException {
        if (fault != Fault.NONE) {
            world.log("store fault " + fault + ": " + description);
        }
        if (!survives(fault == Fault.BLOCKED ? random.between(graceMs / 2, 3 * graceMs / 2) : random.between(1, 15))) {
            throw new StoreException(StoreException.Kind.UNAVAILABLE, description + " was interrupted");
        }
        switch (fault) {
            case NONE, BLOCKED, FLIPPED -> {
                effect.apply();
                return fault;
            }
            case LOST_RESPONSE -> effect.apply();
            case LATE ->
                server.start("late request", () -> {
                    Thread.sleep(random.between(1, MAX_LATE_MS));
                    effect.apply();
                });
            case DOWN, DENIED -> {}
        }
        throw new StoreException(
                fault == Fault.DENIED ? StoreException.Kind.MISCONFIGURED : StoreException.Kind.UNAVAILABLE,
                description + " failed with " + fault);
    }

    /** Waits, and returns false if the caller was interrupted or killed. */
    private static boolean survives(long delayMs) {
        try {
            Thread.sleep(delayMs);
            return SimProcess.isCallerAlive();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public String toString() {
        return "the simulated store";
    }
}
