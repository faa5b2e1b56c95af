package io.braid.simulation.live;

import io.braid.simulation.SeededRandom;
import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Actor;
import io.braid.simulation.cluster.Bug;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.Workload;
import io.braid.simulation.ledger.TopicHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and writes the shared topics through the shared reader and writer of every node. */
public final class LiveWorkload extends Actor implements Workload {
    public static final List<Bug> BUGS = List.of(
            new Bug(
                    "live-reader-joins-late",
                    "a reader joins the shared fetch although that has passed its position",
                    "live-streams",
                    cluster -> Probes.skip("io.braid.broker.reader.Tail.hasNotPassed", true)),
            new Bug(
                    "live-retry-stored-twice",
                    "the shared writer omits an append's producer and sequence",
                    "live-streams",
                    cluster -> Probes.around("io.braid.broker.writer.Append.with", Probes.Call::self)));

    private static final int READERS_PER_TOPIC = 5;

    private final Nodes nodes;
    private final List<LiveReader> readers = new ArrayList<>();
    private final List<LiveWriter> writers = new ArrayList<>();

    public LiveWorkload(Cluster cluster) {
        super(cluster);
        nodes = new Nodes(cluster);
    }

    @Override
    public void start() throws Exception {
        SeededRandom random = world.random("live-streams");
        TopicHistory other = random.pick(cluster.ledger.shared());
        TopicHistory stream = cluster.createSharedTopic("app.live", 1);
        for (TopicHistory topic : List.of(stream, other)) {
            for (int i = 0; i < READERS_PER_TOPIC; i++) {
                Optional<String> key = i % 2 == 0 ? Optional.empty() : Optional.of("k0-" + random.below(2));
                readers.add(new LiveReader(cluster, nodes, "live-reader-" + readers.size(), topic, key));
            }
            writers.add(new LiveWriter(cluster, nodes, "live-writer-" + writers.size(), stream));
        }
    }

    @Override
    public void verify() throws Exception {
        world.awaitNone(() -> Stream.concat(
                        readers.stream().map(LiveReader::missing),
                        writers.stream().map(LiveWriter::missing))
                .flatMap(List::stream)
                .toList());
    }
}
