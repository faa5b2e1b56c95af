package io.braid.quorum;

import io.braid.controller.CommandResult;
import io.braid.quorum.raft.QuorumConfig;
import io.braid.quorum.raft.QuorumNode;
import io.braid.quorum.session.BrokerSession;
import io.braid.quorum.session.SessionConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;

/**
 * Measures the quorum's latency and heap: {@code java ... MeasureQuorum DIRECTORY TOPICS}, with an empty
 * directory. Not a test, because the figures depend on the machine.
 */
final class MeasureQuorum {
    private MeasureQuorum() {}

    public static void main(String[] args) throws Exception {
        Path directory = Path.of(args[0]);
        int topics = Integer.parseInt(args[1]);
        Files.createDirectories(directory);
        long base = usedHeap();
        long started = System.nanoTime();
        QuorumNode node = TestClusters.node(QuorumConfig.single(1, "127.0.0.1", 0, directory), MeasureQuorum::fatal);
        say("start returns", started);
        node.ready().get();
        say("start to ready", started);
        long epoch = TestClusters.createWithOneBroker(node);
        say("start to registered and unfenced", started);
        ControllerService service = TestClusters.service(node, LivenessConfig.DEFAULT);
        BrokerSession session = TestClusters.session(
                SessionConfig.of(TestClusters.registration(1)),
                TestClusters.storage(directory),
                List.of(service.channel()));
        session.ready().get();
        say("start to session", started);
        session.unfence().get();
        say("start to serving; epoch after " + epoch, started);
        System.out.println("process CPU time so far "
                + ProcessHandle.current().info().totalCpuDuration().orElseThrow());
        if (topics == 0) {
            System.exit(0);
        }
        long before = usedHeap();
        for (int i = 0; i < 10; i++) {
            long at = System.nanoTime();
            session.submit(TestClusters.topic("million-" + i, 1_000_000)).get();
            say("topic of 1,000,000 partitions", at);
        }
        long at = System.nanoTime();
        for (int i = 0; i < 1_000; i++) {
            session.submit(TestClusters.topics(topics + i, 1, 13)).get();
        }
        say("1,000 topics one by one", at);
        System.out.println("heap of the quorum KB " + (before - base) / 1024);
        Deque<CompletableFuture<CommandResult>> inFlight = new ArrayDeque<>();
        at = System.nanoTime();
        for (int from = 0; from < topics; from += 1_000) {
            inFlight.add(session.submit(TestClusters.topics(from, Math.min(1_000, topics - from), 13)));
            if (inFlight.size() > 4) {
                inFlight.poll().get();
            }
        }
        while (!inFlight.isEmpty()) {
            inFlight.poll().get();
        }
        say(topics + " topics in batches of 1,000", at);
        System.out.println(session.image());
        System.out.printf(Locale.ROOT, "process heap per topic: %.1f bytes%n", (usedHeap() - before) / (double) topics);
        if (args.length > 2) {
            Thread.sleep(Long.parseLong(args[2]));
        }
        at = System.nanoTime();
        session.close();
        service.close();
        node.close();
        say("close", at);
        at = System.nanoTime();
        node = TestClusters.node(QuorumConfig.single(1, "127.0.0.1", 0, directory), MeasureQuorum::fatal);
        say("restart returns", at);
        node.ready().get();
        say("restart to ready", at);
        System.out.println(node.image());
        node.close();
    }

    private static void fatal(String reason, Throwable cause) {
        System.err.println(reason + " " + cause);
    }

    private static long usedHeap() throws InterruptedException {
        for (int i = 0; i < 3; i++) {
            System.gc();
            Thread.sleep(50);
        }
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    private static void say(String description, long sinceNs) {
        System.out.printf(Locale.ROOT, "%-45s %8.1f ms%n", description, (System.nanoTime() - sinceNs) / 1e6);
    }
}
