package io.braid.perf.scaling;

import io.braid.perf.measure.Driver;
import io.braid.perf.measure.LatencyRecorder;
import io.braid.perf.measure.NodeTimer;
import io.braid.perf.measure.ProcessStats;
import io.braid.perf.measure.ResultLine;
import io.braid.perf.nodes.DiskUse;
import io.braid.perf.nodes.LocalCluster;
import io.braid.perf.nodes.Steps;
import io.braid.perf.nodes.Steps.StepFailed;

/** Measures one new node of a {@link Peer} at one topic count. The steps run one after another, each with a timeout. */
final class PeerRun {
    /** The name prefix of the steps that verify records. */
    static final String READING = "reading";

    private static final int NODE = 1;
    private static final int TOPICS_PER_CREATE = 2_000;
    private static final int MAX_WRITES = 1_000_000;
    private static final int MAX_WRITES_PER_TOPIC = 30;
    private static final int SAMPLED_TOPICS = 200;
    private static final int TOPICS_AFTER_RESTART = 20;

    /** A prime above every topic count, so that its multiples visit each topic once per round. */
    private static final long STRIDE = 2_654_435_761L;

    private final Peer peer;
    private final LocalCluster node;
    private final SeriesPlan plan;
    private final int topics;
    private final ResultLine line;
    private final Steps steps;
    private final PeerRecords records;
    private volatile Peer.Client client;
    private volatile int created;

    PeerRun(Peer peer, LocalCluster node, SeriesPlan plan, int topics, ResultLine line, Steps steps) {
        this.peer = peer;
        this.node = node;
        this.plan = plan;
        this.topics = topics;
        this.line = line;
        this.steps = steps;
        this.records = new PeerRecords(topics, plan.recordBytes());
    }

    /** Runs the steps until one fails, and adds their results to the line. */
    void run() throws StepFailed {
        try {
            steps.run("starting", this::start);
            steps.run("creating topics", this::create);
            steps.run("writing", this::write);
            steps.run("writing single records", this::writeSingly);
            steps.run(READING, () -> read(SAMPLED_TOPICS, "read"));
            steps.run("measuring", this::measure);
            if (plan.restarts()) {
                restart("killed", "kill -9", () -> node.kill(NODE));
                restart("clean", "a clean stop", () -> node.stop(NODE));
            }
        } finally {
            line.put("partitionsMade", created);
            try {
                steps.run("disconnecting", this::disconnect);
            } catch (StepFailed e) {
                steps.log("disconnecting failed: " + e.getMessage());
            }
        }
    }

    private void start() throws Exception {
        node.start(NODE, plan.limit());
        client = peer.connect(node);
    }

    private void disconnect() throws Exception {
        Peer.Client open = client;
        client = null;
        if (open != null) {
            open.close();
        }
    }

    /** Includes each topic's first record, because every system defers part of the creation until then. */
    private void create() throws Exception {
        NodeTimer timer = new NodeTimer(node.pid(NODE));
        while (created < topics) {
            int from = created;
            int count = Math.min(TOPICS_PER_CREATE, topics - from);
            client.create(from, from + count);
            records.write(client, count, i -> from + i);
            created = from + count;
        }
        line.put("topicsPerS", topics * 1e3 / timer.elapsedMs());
    }

    private void write() throws Exception {
        int count = (int) Math.min(MAX_WRITES, (long) topics * MAX_WRITES_PER_TOPIC);
        NodeTimer timer = new NodeTimer(node.pid(NODE));
        records.write(client, count, this::scattered);
        line.putRate(count, timer.elapsedMs() / 1e3).put("cpuMicrosPerRecord", timer.cpuMs() * 1e3 / count);
    }

    private void writeSingly() throws Exception {
        LatencyRecorder latencies = new LatencyRecorder();
        for (int i = 0; i < SAMPLED_TOPICS; i++) {
            int topic = scattered(i);
            long startedNs = System.nanoTime();
            records.write(client, 1, record -> topic);
            latencies.record(System.nanoTime() - startedNs);
        }
        latencies.putInto(line, "write");
    }

    private void read(int sampled, String prefix) throws Exception {
        LatencyRecorder latencies = new LatencyRecorder();
        for (int i = 0; i < sampled; i++) {
            latencies.record(records.read(client, scattered(i)));
        }
        latencies.putInto(line, prefix);
    }

    private void measure() throws Exception {
        line.put("memoryBytes", ProcessStats.memoryWithoutFiles(node.pid(NODE)));
        DiskUse.putInto(line, node.data(NODE));
    }

    private void restart(String prefix, String cause, Driver.Task stop) throws StepFailed {
        steps.run("disconnecting", this::disconnect);
        steps.run("stopping", stop);
        steps.run("restarting after " + cause, () -> {
            long startedNs = System.nanoTime();
            start();
            records.write(client, TOPICS_AFTER_RESTART, this::scattered);
            line.put(prefix + "ReadyMs", (System.nanoTime() - startedNs) / 1e6);
        });
        steps.run(READING + " after " + cause, () -> read(TOPICS_AFTER_RESTART, prefix + "Read"));
    }

    private int scattered(int index) {
        return (int) (index * STRIDE % topics);
    }
}
