package io.braid.perf.balance;

import com.fasterxml.jackson.databind.JsonNode;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.measure.load.FixedSchedule;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code braid perf balance join}. It counts the final size of each replica that any broker gains. */
@Command(
        name = "join",
        description = "Add a fourth broker under load. Exits with 1 unless it gets 90%% of an even share"
                + " of the bytes, and the brokers copy at most 1.2 times that share.")
final class JoinCommand extends BalanceScenario {
    private static final int NEW = NODES + 1;
    private static final int BATCHES_PER_WRITE = 60;
    private static final int POLL_SECONDS = 2;

    private record Replica(int shard, int broker) {}

    @Option(names = "--partitions", description = "Partitions, each with 1 KiB at first.")
    private int partitions = 1_000_000;

    @Option(names = "--seconds", description = "Time limit for balancing.")
    private int seconds = 900;

    private final Map<Integer, Long> sizes = new HashMap<>();
    private final List<Replica> gained = new ArrayList<>();
    private Set<Replica> replicas = Set.of();

    @Override
    boolean measure(ResultLine line) throws Exception {
        String topic = create("join", partitions);
        byte[] first = new byte[1024];
        IntStream.range(0, partitions).forEach(partition -> send(topic, partition, first));
        flush();
        poll();
        gained.clear();
        log("starting node " + NEW);
        cluster.launch(NEW);
        boolean balanced = writeUntilBalanced(topic, line);
        poll();
        double share = (double) bytes(replicas.stream()) / NEW;
        long received = bytes(replicas.stream().filter(replica -> replica.broker() == NEW));
        long copied = bytes(gained.stream());
        line.put("partitions", partitions)
                .putAll(moves())
                .put("evenShareBytes", Math.round(share))
                .put("newBrokerBytes", received)
                .put("copiedBytes", copied)
                .put("copiedOfEvenShare", copied / share);
        return balanced && received >= 0.9 * share && copied <= 1.2 * share;
    }

    private boolean writeUntilBalanced(String topic, ResultLine line) throws IOException {
        FixedSchedule schedule = new FixedSchedule(System.nanoTime(), WRITES_PER_SECOND);
        byte[] value = new byte[8 << 10];
        for (long write = 1; write <= (long) seconds * WRITES_PER_SECOND; write++) {
            schedule.await(write);
            for (int i = 0; i < BATCHES_PER_WRITE; i++) {
                send(topic, (int) ((write * BATCHES_PER_WRITE + i) % partitions), value);
            }
            if (write % (POLL_SECONDS * WRITES_PER_SECOND) == 0) {
                poll();
                JsonNode status = get("balancer");
                if (status.get("brokers").size() == NEW
                        && status.get("state").asText().equals("balanced")) {
                    line.put("balancedAfterS", TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - schedule.startNs()));
                    return true;
                }
            }
        }
        log("not balanced: " + get("balancer").get("notes"));
        return false;
    }

    private void poll() throws IOException {
        Set<Replica> now = new HashSet<>();
        for (JsonNode shard : get("shards?limit=1000").get("shards")) {
            int id = shard.get("id").asInt();
            sizes.put(id, shard.path("bytes").asLong(sizes.getOrDefault(id, 0L)));
            shard.get("replicas").forEach(broker -> now.add(new Replica(id, broker.asInt())));
        }
        now.stream().filter(replica -> !replicas.contains(replica)).forEach(gained::add);
        replicas = now;
    }

    private long bytes(Stream<Replica> some) {
        return some.mapToLong(replica -> sizes.get(replica.shard())).sum();
    }
}
