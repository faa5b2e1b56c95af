package io.braid.clients;

import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three Braid nodes in separate processes that can be killed, each acting as controller and broker. */
final class BraidProcesses implements AutoCloseable {
    private static final int NODES = 3;
    private static final int KINDS = 4; // ports per node: controller, Raft, client, inter-broker

    private final Path directory;
    private final List<Integer> ports = new ArrayList<>();
    private final Map<Integer, Process> running = new TreeMap<>();

    private BraidProcesses(Path directory) {
        this.directory = directory;
    }

    static BraidProcesses start(Path directory) throws Exception {
        BraidProcesses nodes = new BraidProcesses(directory);
        for (int i = 0; i < NODES * KINDS; i++) {
            nodes.ports.add(KafkaServer.freePort());
        }
        List<CompletableFuture<Void>> starts = IntStream.rangeClosed(1, NODES)
                .mapToObj(id -> CompletableFuture.runAsync(() -> nodes.run(id), task -> new Thread(task).start()))
                .toList();
        CompletableFuture.allOf(starts.toArray(CompletableFuture[]::new)).get(180, TimeUnit.SECONDS);
        return nodes;
    }

    private String at(int id, int kind) {
        return "127.0.0.1:" + ports.get((id - 1) * KINDS + kind);
    }

    /** Starts a node, reusing its data after {@link #kill}, and waits until it is ready. */
    void run(int id) {
        Map<String, String> settings = new TreeMap<>();
        settings.put("log.dirs", directory.resolve("node-" + id).toString());
        settings.put("node.id", Integer.toString(id));
        settings.put("controller.listener", at(id, 0));
        settings.put("raft.listener", at(id, 1));
        settings.put("listeners", "PLAINTEXT://" + at(id, 2));
        settings.put("inter.broker.listener", at(id, 3));
        settings.put("admin.listener", "127.0.0.1:0");
        settings.put("default.replication.factor", Integer.toString(NODES));
        settings.put(
                "controller.quorum.voters",
                IntStream.rangeClosed(1, NODES)
                        .mapToObj(n -> n + "@" + at(n, 0) + ":" + ports.get((n - 1) * KINDS + 1))
                        .collect(Collectors.joining(",")));
        try {
            List<String> arguments = settings.entrySet().stream()
                    .map(setting -> setting.getKey() + "=" + setting.getValue())
                    .toList();
            Process process = ChildJvm.start("256m", BraidProcesses.class, arguments);
            synchronized (running) {
                running.put(id, process);
            }
            awaitReady(process);
        } catch (IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void awaitReady(Process process) throws IOException {
        BufferedReader out =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        String line;
        while ((line = out.readLine()) != null) {
            if (line.startsWith("braid ready ")) {
                Thread drain = new Thread(() -> out.lines().forEach(l -> {}));
                drain.setDaemon(true);
                drain.start();
                return;
            }
        }
        throw new IOException("the node exited before it was ready");
    }

    /** Kills a node, like {@code kill -9}. */
    void kill(int id) throws InterruptedException {
        Process process;
        synchronized (running) {
            process = running.remove(id);
        }
        process.destroyForcibly().waitFor();
    }

    String bootstrap() {
        return IntStream.rangeClosed(1, NODES).mapToObj(id -> at(id, 2)).collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        synchronized (running) {
            running.values().forEach(Process::destroyForcibly);
        }
    }

    /** The entry point of the child process. The arguments are key=value settings. */
    public static void main(String[] args) throws Exception {
        Map<String, String> texts = new TreeMap<>();
        for (String arg : args) {
            texts.put(arg.substring(0, arg.indexOf('=')), arg.substring(arg.indexOf('=') + 1));
        }
        BraidNode.start(NodeConfig.parse(texts));
        System.out.println("braid ready ");
        Thread.currentThread().join();
    }
}
