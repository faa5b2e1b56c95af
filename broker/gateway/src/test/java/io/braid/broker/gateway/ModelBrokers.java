package io.braid.broker.gateway;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.apache.kafka.common.protocol.Errors;

/**
 * Models the ordering behavior of brokers 1 to 3 as seen by a gateway on broker 1. Logs lose uncommitted records when
 * leaders change. Brokers learn of changes late, and former leaders keep serving until they do. Connections break with
 * messages in flight, and leftover requests may still be served until a new connection is established.
 */
final class ModelBrokers {
    /** A requested change; {@code sequence} is -1 if it has no sequence number. */
    record Change(OrderingKey key, int shard, int stamp, int sequence, boolean acksAll) {}

    /** One request from the gateway to a broker. */
    static final class Call {
        final List<Change> changes;
        final int knownRejection;
        final long mapVersion;
        final IntConsumer unseen;
        final Runnable lost;
        final Consumer<List<Errors>> responded;
        private final Errors[] errors;
        private int left;

        /**
         * @param knownRejection the last unprocessed rejection from this broker that the gateway has seen since the
         *     previous call
         * @param unseen called with the rejection's number if the request is rejected unprocessed
         * @param lost called if the response is lost
         * @param responded receives an error code for each change
         */
        Call(
                List<Change> changes,
                int knownRejection,
                long mapVersion,
                IntConsumer unseen,
                Runnable lost,
                Consumer<List<Errors>> responded) {
            this.changes = changes;
            this.knownRejection = knownRejection;
            this.mapVersion = mapVersion;
            this.unseen = unseen;
            this.lost = lost;
            this.responded = responded;
            this.errors = new Errors[changes.size()];
            this.left = errors.length;
        }
    }

    private static final class Link {
        final Queue<Call> unread = new ArrayDeque<>();
        final Queue<Runnable> responses = new ArrayDeque<>();
        final List<Call> calls = new ArrayList<>();
        int rejection; // 0 while requests are accepted
    }

    private static final class Broker {
        ClusterMap map;
        Link link = new Link();
        final Queue<Call> left = new ArrayDeque<>(); // left over from a closed connection
        final List<Consumer<Errors>> deposed = new ArrayList<>();
        boolean busy;
    }

    private static final class Entry {
        final Change change;
        final List<Consumer<Errors>> waiting = new ArrayList<>();

        Entry(Change change) {
            this.change = change;
        }
    }

    private static final class Log {
        final List<Entry> entries = new ArrayList<>();
        int committed;
        boolean hasMoved;
    }

    private static final int BROKERS = 3;
    private final Random random;
    private int rejections;
    private final MovingCluster cluster = new MovingCluster();
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final Map<OrderingKey, Log> logs = new LinkedHashMap<>();

    ModelBrokers(Random random) {
        this.random = random;
        for (int id = 1; id <= BROKERS; id++) {
            brokers.put(id, new Broker());
            brokers.get(id).map = cluster.map();
        }
    }

    /** Returns the gateway's view of the cluster. */
    ClusterMap map() {
        return brokers.get(MovingCluster.SELF).map;
    }

    /** Returns the contents of the logs, in order. */
    Map<OrderingKey, List<Integer>> contents() {
        Map<OrderingKey, List<Integer>> stamps = new LinkedHashMap<>();
        logs.forEach((subject, log) -> stamps.put(
                subject, log.entries.stream().map(entry -> entry.change.stamp()).toList()));
        return stamps;
    }

    private Log log(OrderingKey subject) {
        return logs.computeIfAbsent(subject, s -> new Log());
    }

    private static int leader(ClusterMap map, Change change) {
        return map.leader(MovingCluster.TOPIC, MovingCluster.TOPIC_ID, change.shard());
    }

    // ---- events

    void send(int to, Call call) {
        Broker broker = brokers.get(to);
        broker.link.calls.add(call);
        broker.link.unread.add(call);
        if (to == MovingCluster.SELF && random.nextBoolean()) {
            while (!broker.link.unread.isEmpty()) {
                read(to);
            }
            while (!broker.link.responses.isEmpty()) {
                broker.link.responses.remove().run();
            }
        }
    }

    /** Makes a broker read its next request, or one left over from a closed connection. */
    void read(int id) {
        Broker broker = brokers.get(id);
        if (!broker.left.isEmpty() && random.nextBoolean()) {
            serve(id, broker.left.remove(), false);
            return;
        }
        Call call = broker.link.unread.poll();
        if (call == null) {
            return;
        }
        broker.left.clear();
        broker.link.rejection = broker.link.rejection == call.knownRejection ? 0 : broker.link.rejection;
        if (broker.link.rejection > 0 || broker.busy) {
            broker.busy = false;
            int rejection = ++rejections;
            broker.link.rejection = rejection;
            respond(broker.link, call, () -> call.unseen.accept(rejection));
            return;
        }
        if (call.mapVersion > broker.map.image().version()
                && call.changes.stream().anyMatch(change -> leader(broker.map, change) != id)) {
            catchUp(id);
        }
        serve(id, call, true);
    }

    private static void respond(Link link, Call call, Runnable action) {
        link.responses.add(() -> {
            link.calls.remove(call);
            action.run();
        });
    }

    private void serve(int id, Call call, boolean heard) {
        Link link = brokers.get(id).link;
        for (int i = 0; i < call.changes.size(); i++) {
            int index = i;
            change(id, call.changes.get(i), error -> {
                call.errors[index] = error;
                if (--call.left == 0 && heard) {
                    respond(link, call, () -> call.responded.accept(List.of(call.errors)));
                }
            });
        }
    }

    private void change(int id, Change change, Consumer<Errors> done) {
        Broker broker = brokers.get(id);
        Log log = log(change.key());
        if (leader(broker.map, change) != id) {
            done.accept(Errors.NOT_LEADER_OR_FOLLOWER);
        } else if (leader(cluster.map(), change) != id) {
            if (change.acksAll()) {
                broker.deposed.add(done);
            } else {
                done.accept(Errors.NONE); // acknowledged, but lost
            }
        } else {
            append(log, change, done);
        }
    }

    private static void append(Log log, Change change, Consumer<Errors> done) {
        int last = -1;
        for (Entry entry : log.entries) {
            if (change.sequence() >= 0 && entry.change.sequence() == change.sequence()) {
                confirm(log, entry, change, done);
                return;
            }
            last = entry.change.sequence();
        }
        if (change.sequence() >= 0 && last < 0 && change.sequence() > 0 && log.hasMoved) {
            done.accept(Errors.NOT_ENOUGH_REPLICAS); // as in RejectedBatches
        } else if (change.sequence() >= 0 && last >= 0 && change.sequence() != last + 1) {
            done.accept(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        } else {
            Entry entry = new Entry(change);
            log.entries.add(entry);
            confirm(log, entry, change, done);
        }
    }

    private static void confirm(Log log, Entry entry, Change change, Consumer<Errors> done) {
        if (!change.acksAll() || log.entries.indexOf(entry) < log.committed) {
            done.accept(Errors.NONE);
        } else {
            entry.waiting.add(done);
        }
    }

    /** Commits all records in the logs. */
    void commit() {
        for (Log log : List.copyOf(logs.values())) {
            List<Entry> fresh = List.copyOf(log.entries.subList(log.committed, log.entries.size()));
            log.committed = log.entries.size();
            fresh.forEach(entry -> entry.waiting.forEach(one -> one.accept(Errors.NONE)));
            fresh.forEach(entry -> entry.waiting.clear());
        }
    }

    /** Delivers a broker's next response. */
    void deliver(int id) {
        Runnable response = brokers.get(id).link.responses.poll();
        if (response != null) {
            response.run();
        }
    }

    /** Changes or removes a shard's leader; uncommitted records may be lost. */
    void lead(int shard, int leader) {
        int before = cluster.map().leader(MovingCluster.TOPIC, MovingCluster.TOPIC_ID, shard);
        if (before == leader) {
            return;
        }
        cluster.lead(shard, leader);
        for (Log log : logs.values()) {
            if (log.entries.isEmpty() || log.entries.get(0).change.shard() != shard) {
                continue;
            }
            int kept = log.committed + random.nextInt(log.entries.size() - log.committed + 1);
            for (Entry entry : log.entries.subList(log.committed, log.entries.size())) {
                if (before != Routing.NO_BROKER) {
                    brokers.get(before).deposed.addAll(entry.waiting);
                }
                entry.waiting.clear();
            }
            log.entries.subList(kept, log.entries.size()).clear();
            log.committed = kept;
        }
        logs.values().forEach(log -> log.hasMoved = true);
    }

    /** Brings a broker's metadata up to date. */
    void catchUp(int id) {
        Broker broker = brokers.get(id);
        broker.map = cluster.map();
        broker.left.clear();
        List<Consumer<Errors>> deposed = List.copyOf(broker.deposed);
        broker.deposed.clear();
        deposed.forEach(one -> one.accept(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /** Closes the connection to a broker. */
    void breakLink(int id) {
        Broker broker = brokers.get(id);
        if (id == MovingCluster.SELF) {
            return;
        }
        Link ended = broker.link;
        broker.link = new Link();
        broker.left.clear();
        if (ended.rejection == 0) { // otherwise the leftover requests are rejected too
            broker.left.addAll(ended.unread);
        }
        ended.responses.clear();
        List.copyOf(ended.calls).forEach(call -> call.lost.run());
    }

    /** Makes a broker reject its next request for lack of memory. */
    void fill(int id) {
        brokers.get(id).busy = id != MovingCluster.SELF;
    }

    Collection<Integer> ids() {
        return brokers.keySet();
    }
}
