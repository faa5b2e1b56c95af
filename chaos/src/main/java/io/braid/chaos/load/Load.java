package io.braid.chaos.load;

import io.braid.chaos.history.HistoryFile;
import io.braid.chaos.history.Op;
import io.braid.perf.measure.ClientKind;
import io.braid.perf.measure.LoadConsumer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/**
 * Starts the clients of a run, occasionally replaces one, and performs the final read. Used by one thread; each client
 * has a dedicated thread.
 */
public final class Load implements AutoCloseable {
    private static final List<String> PROTOCOLS = List.of("classic", "consumer");

    private final LoadPlan plan;
    private final ClientLibrary clients;
    private final HistoryFile history;
    private final Random random;
    private final Map<Writer, Thread> writers = new HashMap<>();
    private final Map<TailReader, Thread> tails = new HashMap<>();
    private final Map<String, Map<Integer, Long>> progress = new HashMap<>();
    private int writersCreated;
    private int tailsCreated;

    public Load(LoadPlan plan, HistoryFile history) {
        this.plan = plan;
        this.clients = plan.client() == ClientKind.BRAID ? BraidLibrary.FETCHING : new KafkaLibrary();
        this.history = history;
        this.random = new Random(plan.seed());
    }

    /** Returns a load for another cluster, whose client names and values differ from this one's. */
    public Load successor(LoadPlan next) {
        Load load = new Load(next, history);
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
        writers.keySet().forEach(Writer::stop);
        tails.keySet().forEach(TailReader::stop);
        tails.values().forEach(Thread::interrupt);
    }

    /** Starts all clients. The topic must exist. */
    public void start() {
        for (int i = 0; i < plan.readers(); i++) {
            addReader();
        }
        for (String protocol : PROTOCOLS) {
            for (int i = 0; i < plan.membersPerGroup(); i++) {
                addMember(protocol);
            }
        }
        for (int i = 0; i < plan.writers(); i++) {
            addWriter();
        }
    }

    /** Replaces a group member, and sometimes a producer. About half of the replaced clients shut down cleanly. */
    public void replaceOne() {
        List<GroupReader> members = tails.keySet().stream()
                .filter(GroupReader.class::isInstance)
                .map(GroupReader.class::cast)
                .sorted((a, b) -> a.name().compareTo(b.name()))
                .collect(Collectors.toList());
        if (!members.isEmpty()) {
            GroupReader leaving = members.get(random.nextInt(members.size()));
            leaving.stop();
            tails.remove(leaving);
            addMember(leaving.group().substring("group-".length()));
        }
        if (random.nextInt(3) == 0) {
            Writer leaving = writers.keySet().iterator().next();
            end(leaving, random.nextBoolean() ? Duration.ZERO : Duration.ofSeconds(60));
            addWriter();
        }
    }

    /** Replaces each producer that has failed permanently. */
    public void replaceBroken() {
        List<Writer> broken =
                writers.keySet().stream().filter(Writer::failedPermanently).collect(Collectors.toList());
        for (Writer writer : broken) {
            end(writer, Duration.ZERO);
            addWriter();
        }
    }

    /** Stops the producers and waits for the outcomes of in-flight records. */
    public void stopWriting() {
        writers.keySet().forEach(Writer::stop);
        List<Thread> closing = new ArrayList<>();
        writers.forEach((writer, thread) -> closing.add(start("close", () -> {
            join(thread);
            writer.close(Duration.ofSeconds(60));
        })));
        closing.forEach(Load::join);
        writers.clear();
    }

    /**
     * Waits until all readers and groups reach the log end offsets, stops them and performs the final read. Any step
     * that times out is noted as stuck. Call after {@link #stopWriting}.
     */
    public void readAll(Duration timeout) {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        Map<TopicPartition, Long> ends = ends(deadlineNs);
        if (!ends.isEmpty()) {
            awaitTails(ends, deadlineNs);
        }
        stopTails();
        if (ends.isEmpty()) {
            history.note(Op.Note.Kind.STUCK, Op.FINAL_READER, "cannot fetch the log end offsets");
            return;
        }
        if (ends.values().stream().allMatch(end -> end == 0)) {
            history.note(Op.Note.Kind.STUCK, Op.FINAL_READER, "nothing was written");
        }
        ends.forEach((partition, end) -> history.add(new Op.End(history.nowMs(), partition.partition(), end)));
        readAll(ends, System.nanoTime() + timeout.toNanos());
    }

    /** Stops all clients without waiting for in-flight records. */
    @Override
    public void close() {
        writers.keySet().forEach(Writer::stop);
        writers.forEach((writer, thread) -> {
            join(thread);
            writer.close(Duration.ZERO);
        });
        writers.clear();
        stopTails();
    }

    private void addWriter() {
        int number = ++writersCreated;
        Writer writer = new Writer(plan, history, number, clients.producer(plan, "w" + number), plan.seed() + number);
        writers.put(writer, start("w" + number, writer));
    }

    private void end(Writer writer, Duration timeout) {
        Thread thread = writers.remove(writer);
        writer.stop();
        start("close", () -> {
            join(thread);
            writer.close(timeout);
        });
    }

    private void addReader() {
        String name = "r" + ++tailsCreated;
        AssignedReader reader = new AssignedReader(
                plan, history, name, tailLibrary().reader(plan, name), plan.seed() + 1000 + tailsCreated);
        tails.put(reader, start(name, reader));
    }

    private void addMember(String protocol) {
        String name = protocol.charAt(0) + "m" + ++tailsCreated;
        String group = "group-" + protocol;
        GroupReader member = new GroupReader(
                plan,
                history,
                name,
                group,
                tailLibrary().member(plan, name, group, protocol, random.nextBoolean()),
                progress.computeIfAbsent(group, g -> new ConcurrentHashMap<>()));
        tails.put(member, start(name, member));
    }

    /** Returns the library of the newest reader or member. Two in three of Braid's consumers scan, so groups mix both kinds. */
    private ClientLibrary tailLibrary() {
        return plan.client() == ClientKind.BRAID && tailsCreated % 3 != 1 ? BraidLibrary.SCANNING : clients;
    }

    private Thread start(String name, Runnable work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (KafkaException e) {
                        history.note(Op.Note.Kind.ERROR, name, "ended: " + Errors.text(e));
                    } catch (RuntimeException | Error e) {
                        // Clients must not throw anything else. Fail the run, which would prove nothing without them.
                        history.note(Op.Note.Kind.STUCK, name, "ended: " + Errors.text(e));
                    }
                },
                "chaos-" + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void stopTails() {
        tails.keySet().forEach(TailReader::stop);
        tails.values().forEach(Load::join);
        tails.clear();
    }

    private static void join(Thread thread) {
        try {
            thread.join(120_000);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Map<TopicPartition, Long> ends(long deadlineNs) {
        List<TopicPartition> all = IntStream.range(0, plan.partitions())
                .mapToObj(partition -> new TopicPartition(plan.topic(), partition))
                .collect(Collectors.toList());
        try (LoadConsumer consumer = clients.reader(plan, Op.FINAL_READER)) {
            while (System.nanoTime() < deadlineNs) {
                try {
                    return consumer.endOffsets(all);
                } catch (KafkaException e) {
                    history.note(Op.Note.Kind.ERROR, Op.FINAL_READER, Errors.text(e));
                }
            }
        }
        return Map.of();
    }

    private void awaitTails(Map<TopicPartition, Long> ends, long deadlineNs) {
        Map<String, List<TailReader>> readers = new TreeMap<>();
        for (TailReader tail : tails.keySet()) {
            String who = tail instanceof GroupReader member ? member.group() : tail.name();
            readers.computeIfAbsent(who, w -> new ArrayList<>()).add(tail);
        }
        readers.forEach((who, group) -> ends.forEach((partition, end) -> {
            boolean there = reached(group, partition.partition(), end);
            while (!there && System.nanoTime() < deadlineNs) {
                sleep();
                there = reached(group, partition.partition(), end);
            }
            if (!there) {
                history.note(
                        Op.Note.Kind.STUCK,
                        who,
                        "did not reach offset " + end + " of partition " + partition.partition() + "; positions: "
                                + group.stream()
                                        .map(t -> t.name() + ":" + t.nextOffset(partition.partition()))
                                        .collect(Collectors.joining(" ")));
            }
        }));
    }

    private static boolean reached(List<TailReader> readers, int partition, long end) {
        return end == 0 || readers.stream().anyMatch(tail -> tail.nextOffset(partition) >= end);
    }

    private void readAll(Map<TopicPartition, Long> ends, long deadlineNs) {
        try (LoadConsumer consumer = clients.reader(plan, Op.FINAL_READER)) {
            ReaderSteps steps = new ReaderSteps(history, Op.FINAL_READER, consumer);
            consumer.assign(ends.keySet());
            ends.keySet().forEach(partition -> {
                consumer.seek(partition, 0);
                history.add(new Op.Assign(history.nowMs(), Op.FINAL_READER, "", partition.partition(), 0));
            });
            while (System.nanoTime() < deadlineNs && !ends.isEmpty()) {
                steps.poll(Duration.ofMillis(500));
                if (ends.entrySet().stream()
                        .allMatch(e ->
                                e.getValue() == 0 || steps.nextOffset(e.getKey().partition()) >= e.getValue())) {
                    return;
                }
            }
            history.note(Op.Note.Kind.STUCK, Op.FINAL_READER, "the final read timed out before the log end offsets");
        }
    }

    private static void sleep() {
        try {
            Thread.sleep(50);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
