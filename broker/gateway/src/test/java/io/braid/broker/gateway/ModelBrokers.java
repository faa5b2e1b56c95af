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
 * Brokers 1 to 3 as a gateway in broker 1 meets them, as far as order matters. Logs lose what was not committed when their leaders change; brokers hear
 * of that late, and former leaders go on until they do; connections break with requests and answers on them, and requests that were left may still be
 * served until a new connection stands.
 */
final class ModelBrokers {
    /** A request to change something; {@code sequence} is -1 for what brokers do not number. */
    record Change(Subject subject, int shard, int stamp, int sequence, boolean acksAll) {}

    /** What the gateway sends to a broker at once. */
    static final class Call {
        final List<Change> changes;
        final int knownRefusal;
        final long mapVersion;
        final IntConsumer unseen;
        final Runnable lost;
        final Consumer<List<Errors>> answered;
        private final Errors[] errors;
        private int left;

        /**
         * @param knownRefusal number of the last one without a look that the gateway has heard of from the broker since the last call
         * @param unseen told when it was refused without a look, with the number of the refusal
         * @param lost told when no answer will come
         * @param answered gets an error for each change
         */
        Call(
                List<Change> changes,
                int knownRefusal,
                long mapVersion,
                IntConsumer unseen,
                Runnable lost,
                Consumer<List<Errors>> answered) {
            this.changes = changes;
            this.knownRefusal = knownRefusal;
            this.mapVersion = mapVersion;
            this.unseen = unseen;
            this.lost = lost;
            this.answered = answered;
            this.errors = new Errors[changes.size()];
            this.left = errors.length;
        }
    }

    private static final class Link {
        final Queue<Call> unread = new ArrayDeque<>();
        final Queue<Runnable> answers = new ArrayDeque<>();
        final List<Call> calls = new ArrayList<>();
        int refusal; // 0 when requests are taken
    }

    private static final class Broker {
        ClusterMap map;
        Link link = new Link();
        final Queue<Call> left = new ArrayDeque<>(); // by a connection that has ended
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
    private int refusals;
    private final MovingCluster cluster = new MovingCluster();
    private final Map<Integer, Broker> brokers = new HashMap<>();
    private final Map<Subject, Log> logs = new LinkedHashMap<>();

    ModelBrokers(Random random) {
        this.random = random;
        for (int id = 1; id <= BROKERS; id++) {
            brokers.put(id, new Broker());
            brokers.get(id).map = cluster.map();
        }
    }

    /** As the gateway knows it. */
    ClusterMap map() {
        return brokers.get(MovingCluster.SELF).map;
    }

    /** What the logs hold, in order. */
    Map<Subject, List<Integer>> contents() {
        Map<Subject, List<Integer>> stamps = new LinkedHashMap<>();
        logs.forEach((subject, log) -> stamps.put(
                subject, log.entries.stream().map(entry -> entry.change.stamp()).toList()));
        return stamps;
    }

    private Log log(Subject subject) {
        return logs.computeIfAbsent(subject, s -> new Log());
    }

    private static int leader(ClusterMap map, Change change) {
        return map.leader(MovingCluster.TOPIC, MovingCluster.TOPIC_ID, change.shard());
    }

    // ---- what may happen

    void send(int to, Call call) {
        Broker broker = brokers.get(to);
        broker.link.calls.add(call);
        broker.link.unread.add(call);
        if (to == MovingCluster.SELF && random.nextBoolean()) {
            while (!broker.link.unread.isEmpty()) {
                read(to);
            }
            while (!broker.link.answers.isEmpty()) {
                broker.link.answers.remove().run();
            }
        }
    }

    /** A broker reads its next request, or one that an ended connection has left. */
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
        broker.link.refusal = broker.link.refusal == call.knownRefusal ? 0 : broker.link.refusal;
        if (broker.link.refusal > 0 || broker.busy) {
            broker.busy = false;
            int refusal = ++refusals;
            broker.link.refusal = refusal;
            answer(broker.link, call, () -> call.unseen.accept(refusal));
            return;
        }
        if (call.mapVersion > broker.map.image().version()
                && call.changes.stream().anyMatch(change -> leader(broker.map, change) != id)) {
            hear(id);
        }
        serve(id, call, true);
    }

    private static void answer(Link link, Call call, Runnable action) {
        link.answers.add(() -> {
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
                    answer(link, call, () -> call.answered.accept(List.of(call.errors)));
                }
            });
        }
    }

    private void change(int id, Change change, Consumer<Errors> done) {
        Broker broker = brokers.get(id);
        Log log = log(change.subject());
        if (leader(broker.map, change) != id) {
            done.accept(Errors.NOT_LEADER_OR_FOLLOWER);
        } else if (leader(cluster.map(), change) != id) {
            if (change.acksAll()) {
                broker.deposed.add(done);
            } else {
                done.accept(Errors.NONE); // and lost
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
            done.accept(Errors.NOT_ENOUGH_REPLICAS); // as RefusedBatches has it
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

    /** All that the logs have is committed. */
    void commit() {
        for (Log log : List.copyOf(logs.values())) {
            List<Entry> fresh = List.copyOf(log.entries.subList(log.committed, log.entries.size()));
            log.committed = log.entries.size();
            fresh.forEach(entry -> entry.waiting.forEach(one -> one.accept(Errors.NONE)));
            fresh.forEach(entry -> entry.waiting.clear());
        }
    }

    /** The next answer of a broker arrives. */
    void deliver(int id) {
        Runnable answer = brokers.get(id).link.answers.poll();
        if (answer != null) {
            answer.run();
        }
    }

    /** A shard gets another leader, or none; what is not committed may be lost. */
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
                if (before != Routing.NOBODY) {
                    brokers.get(before).deposed.addAll(entry.waiting);
                }
                entry.waiting.clear();
            }
            log.entries.subList(kept, log.entries.size()).clear();
            log.committed = kept;
        }
        logs.values().forEach(log -> log.hasMoved = true);
    }

    /** A broker hears of all changes so far. */
    void hear(int id) {
        Broker broker = brokers.get(id);
        broker.map = cluster.map();
        broker.left.clear();
        List<Consumer<Errors>> deposed = List.copyOf(broker.deposed);
        broker.deposed.clear();
        deposed.forEach(one -> one.accept(Errors.NOT_LEADER_OR_FOLLOWER));
    }

    /** The connection to a broker ends. */
    void breakLink(int id) {
        Broker broker = brokers.get(id);
        if (id == MovingCluster.SELF) {
            return;
        }
        Link ended = broker.link;
        broker.link = new Link();
        broker.left.clear();
        if (ended.refusal == 0) { // else what was left is refused too
            broker.left.addAll(ended.unread);
        }
        ended.answers.clear();
        List.copyOf(ended.calls).forEach(call -> call.lost.run());
    }

    /** A broker has no room for its next request. */
    void fill(int id) {
        brokers.get(id).busy = id != MovingCluster.SELF;
    }

    Collection<Integer> ids() {
        return brokers.keySet();
    }
}
