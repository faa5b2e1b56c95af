package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.Driver;
import io.braid.perf.measure.Wait;
import io.braid.perf.measure.load.ClientKind;
import io.braid.perf.measure.load.LoadConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Starts the clients of a run, occasionally replaces one, and performs the final read. Used by one thread; each client
 * has a dedicated thread.
 */
public final class Load implements AutoCloseable {
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");

    private final LoadPlan plan;
    private final Clients clients;
    private final ClientLibrary library;
    private final List<TopicPartition> partitions;
    private final HistoryFile history;
    private final Random random;
    private final List<Writer> writers = new ArrayList<>();
    private final List<TailReader> tails = new ArrayList<>();
    private final Map<String, Map<Integer, Long>> progress = new HashMap<>();
    private int writersCreated;
    private int tailsCreated;

    public Load(LoadPlan plan, Clients clients) {
        this.plan = plan;
        this.clients = clients;
        this.library = plan.client() == ClientKind.BRAID ? ClientLibrary.FETCHING : ClientLibrary.KAFKA;
        this.partitions = Clients.partitions(plan.topic(), plan.partitions());
        this.history = clients.history();
        this.random = new Random(plan.seed());
    }

    /** Returns a load for another cluster, whose client names and values differ from this one's. */
    public Load successor(Clients next) {
        Load load = new Load(plan, next);
        load.writersCreated = writersCreated;
        load.tailsCreated = tailsCreated;
        return load;
    }

    /** Returns the names of the consumer groups. */
    public static List<String> groups() {
        return PROTOCOLS.stream().map(protocol -> "group-" + protocol).toList();
    }

    /** Interrupts the readers, so that {@link #close} does not wait for a cluster that no longer exists. */
    public void abandon() {
        writers.forEach(Workload::stop);
        tails.forEach(Workload::abandon);
    }

    /** Starts all clients. The topic must exist. */
    public void start() {
        for (int i = 0; i < LoadPlan.READERS; i++) {
            addReader();
        }
        for (String protocol : PROTOCOLS) {
            for (int i = 0; i < plan.membersPerGroup(); i++) {
                addMember(protocol);
            }
        }
        for (int i = 0; i < LoadPlan.WRITERS; i++) {
            addWriter();
        }
    }

    /** Replaces a group member, and sometimes a producer. About half of the replaced clients shut down cleanly. */
    public void replaceOne() {
        List<GroupReader> members = tails.stream()
                .filter(GroupReader.class::isInstance)
                .map(GroupReader.class::cast)
                .sorted(Comparator.comparing(member -> member.name))
                .toList();
        if (!members.isEmpty()) {
            GroupReader leaving = members.get(random.nextInt(members.size()));
            leaving.stop();
            tails.remove(leaving);
            addMember(leaving.group.substring("group-".length()));
        }
        if (random.nextInt(3) == 0) {
            replace(writers.get(0), random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(60));
        }
    }

    /** Replaces each producer that has failed permanently. */
    public void replaceBroken() {
        for (Writer writer : List.copyOf(writers)) {
            if (writer.failedPermanently()) {
                replace(writer, Duration.ZERO);
            }
        }
    }

    /** Stops the producers and waits for the outcomes of in-flight records. */
    public void stopWriting() {
        closeWriters(Duration.ofSeconds(60));
    }

    private void closeWriters(Duration timeout) {
        Driver closing = new Driver();
        writers.forEach(writer -> closing.start("chaos-close", () -> writer.close(timeout)));
        closing.join(Duration.ofMinutes(2));
        writers.clear();
    }

    /**
     * Stops the producers, waits until all readers and groups reach the log end offsets, stops them and performs the final
     * read. Any step that times out is noted as stuck.
     */
    public void readAll(Duration timeout) {
        stopWriting();
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        Map<TopicPartition, Long> ends = ends(deadlineNs);
        awaitTails(ends, deadlineNs);
        Workload.stopAll(tails);
        tails.clear();
        if (ends.isEmpty()) {
            history.stuck(Op.FINAL_READER, "cannot fetch the log end offsets");
            return;
        }
        if (ends.values().stream().allMatch(end -> end == 0)) {
            history.stuck(Op.FINAL_READER, "nothing was written");
        }
        ends.forEach((partition, end) -> history.add(new Op.End(history.nowMs(), partition.partition(), end)));
        readAll(ends, System.nanoTime() + timeout.toNanos());
    }

    /** Stops all clients without waiting for in-flight records. */
    @Override
    public void close() {
        closeWriters(Duration.ZERO);
        Workload.stopAll(tails);
    }

    private void addWriter() {
        start(new Writer(clients, plan, ++writersCreated, library), writers);
    }

    private void replace(Writer writer, Duration timeout) {
        writers.remove(writer);
        new Driver().start("chaos-close", () -> writer.close(timeout));
        addWriter();
    }

    private void addReader() {
        String name = "r" + ++tailsCreated;
        LoadConsumer consumer = tailLibrary().reader(clients, name);
        start(new AssignedReader(clients, name, consumer, partitions, plan.seed() + 1000 + tailsCreated), tails);
    }

    private void addMember(String protocol) {
        String name = protocol.charAt(0) + "m" + ++tailsCreated;
        String group = "group-" + protocol;
        LoadConsumer consumer = tailLibrary().member(clients, name, group, protocol, random.nextBoolean());
        progress.putIfAbsent(group, new ConcurrentHashMap<>());
        start(new GroupReader(clients, name, consumer, plan.topic(), group, progress.get(group)), tails);
    }

    /** Returns the library of the newest reader or member. Two in three of Braid's consumers scan, so groups mix both kinds. */
    private ClientLibrary tailLibrary() {
        return plan.client() == ClientKind.BRAID && tailsCreated % 3 != 1 ? ClientLibrary.SCANNING : library;
    }

    private static <T extends Workload> void start(T workload, List<T> running) {
        running.add(workload);
        workload.start();
    }

    private Map<TopicPartition, Long> ends(long deadlineNs) {

        try (LoadConsumer consumer = library.reader(clients, Op.FINAL_READER)) {
            while (System.nanoTime() < deadlineNs) {
                try {
                    return consumer.endOffsets(partitions);
                } catch (KafkaException e) {
                    history.error(Op.FINAL_READER, e);
                }
            }
        }
        return Map.of();
    }

    private void awaitTails(Map<TopicPartition, Long> ends, long deadlineNs) {
        Map<String, TailReader> readers = new TreeMap<>(); // Each member reports the progress of its entire group.
        tails.forEach(tail -> readers.put(tail instanceof GroupReader member ? member.group : tail.name, tail));
        readers.forEach((who, tail) -> ends.forEach((partition, end) -> {
            int number = partition.partition();
            Duration left = Duration.ofNanos(deadlineNs - System.nanoTime());
            if (end > 0 && !Wait.until(left, 50, () -> tail.nextOffset(number) >= end)) {
                history.stuck(
                        who,
                        "did not reach offset " + end + " of partition " + number + "; position: "
                                + tail.nextOffset(number));
            }
        }));
    }

    private void readAll(Map<TopicPartition, Long> ends, long deadlineNs) {
        try (LoadConsumer consumer = library.reader(clients, Op.FINAL_READER)) {
            ReaderSteps steps = new ReaderSteps(history, Op.FINAL_READER, consumer);
            steps.assignFromZero(partitions);
            Predicate<TopicPartition> finished =
                    each -> ends.get(each) == 0 || steps.nextOffset(each.partition()) >= ends.get(each);
            while (!ends.keySet().stream().allMatch(finished)) {
                if (System.nanoTime() >= deadlineNs) {
                    history.stuck(Op.FINAL_READER, "the final read timed out before the log end offsets");
                    return;
                }
                steps.poll(Duration.ofMillis(500));
            }
        }
    }
}
