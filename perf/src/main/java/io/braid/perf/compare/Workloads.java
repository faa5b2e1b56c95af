package io.braid.perf.compare;

import io.braid.perf.measure.DataFile;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads the sessions of workloads.txt for one size. Immutable. */
final class Workloads {
    /**
     * Prompt deletion and smaller index files for Apache Kafka. On disks with a large read-ahead, its sparse 10 MB index files fill the
     * page cache with zeros, and 10,000 partitions cause thrashing.
     */
    static final Map<String, String> KAFKA_SETTINGS = Map.of(
            "log.index.size.max.bytes",
            "65536",
            "log.segment.delete.delay.ms",
            "1000",
            "log.initial.task.delay.ms",
            "1000");

    /** A placeholder in workload arguments for the nodes' data directory. */
    static final String DATA = "DIR";

    /** The workloads of the published comparison, which run by default. Change this list only before a run. */
    static final List<String> PUBLISHED = List.of(
            "replay-consume",
            "replay-128k",
            "replay-lz4",
            "replay-zstd",
            "produce-16k",
            "end-to-end",
            "groups-commits",
            "transactions-small",
            "devices",
            "tls-produce-128k",
            "replicated-128k",
            "partitions",
            "failover");

    /** The workloads that {@code --core} selects. */
    static final List<String> CORE = List.of(
            "replay-latency",
            "messaging-100",
            "replay-consume",
            "replay-16k",
            "replay-128k",
            "replay-lz4",
            "replay-zstd",
            "view");

    private static final String REGRESSION = "regression";

    private final Map<String, List<List<String>>> sections = DataFile.read(Workloads.class, "workloads.txt");
    private final BenchmarkSize size;

    Workloads(BenchmarkSize size) {
        this.size = size;
    }

    /** Returns the sessions that compare Braid with Apache Kafka, in execution order. */
    List<Session> sessions() {
        return sections.keySet().stream()
                .filter(name -> !name.equals(REGRESSION))
                .map(this::session)
                .toList();
    }

    /** Returns the session that compares Braid with its last release. */
    Session regression() {
        return session(REGRESSION);
    }

    private Session session(String section) {
        List<List<String>> rows = sections.get(section);
        List<List<String>> warmUp = new ArrayList<>();
        List<Workload> workloads = new ArrayList<>();
        for (List<String> row : rows.subList(1, rows.size())) {
            String name = size.expand(row.get(0));
            if (name.equals("warm-up")) {
                warmUp.add(words(row.get(1)));
            } else if (row.size() == 4 || size.get("partitions") >= Integer.parseInt(row.get(4))) {
                workloads.add(new Workload(name, size.expandTitle(row.get(2)), words(row.get(1)), words(row.get(3))));
            }
        }
        List<String> head = rows.get(0);
        return new Session(
                head.get(1), Integer.parseInt(head.get(2)), head.get(3), words(head.get(4)), warmUp, workloads);
    }

    private List<String> words(String cell) {
        return List.of(size.expand(cell).split(" ", -1));
    }
}
