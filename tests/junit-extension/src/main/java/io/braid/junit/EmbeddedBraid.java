package io.braid.junit;

import java.lang.reflect.InvocationTargetException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A real Braid node in this JVM, for use without JUnit. It is a complete cluster on free loopback ports, with its data in
 * a temporary directory. Any number of nodes can run at the same time. Thread-safe.
 *
 * <pre>{@code
 * try (EmbeddedBraid braid = EmbeddedBraid.start(Map.of())) {
 *     run(braid.bootstrapServers());
 * }
 * }</pre>
 *
 * <p>To save time, the node has no initial rebalance delay and sets {@code shards.per.pool=2} and
 * {@code flush=replicated}. It ignores
 * {@code KAFKA_*} and {@code BRAID_*} variables, derives its limits from the JVM's entire heap, and never exits the
 * JVM. Its threads are daemons and end within seconds of its shutdown, except for two of Chronicle Queue that all nodes
 * share. The first node unpacks its jars into {@code java.io.tmpdir}, where they stay if the JVM is killed.
 */
public final class EmbeddedBraid implements AutoCloseable {
    private static final String NODE_CLASS = "io.braid.broker.EmbeddedNode";
    private static final String ANY_PORT = "127.0.0.1:0";

    private final NodeClassLoader loader = NodeClassLoader.get();
    private final TemporaryDirectory data = new TemporaryDirectory("braid-data-");

    /** The node's threads inherit this group, so their failures reach the node without a JVM-wide handler. */
    private final ThreadGroup threads = new ThreadGroup("braid") {
        @Override
        public void uncaughtException(Thread thread, Throwable cause) {
            if (node == null) {
                super.uncaughtException(thread, cause);
            } else {
                call("onThreadDied", new Class<?>[] {Thread.class, Throwable.class}, thread, cause);
            }
        }
    };

    /** An instance of {@link #NODE_CLASS}, or null while it is starting. */
    private volatile Object node;

    private volatile boolean closed;

    private EmbeddedBraid() {}

    /**
     * Starts a node and returns when it is serving.
     *
     * @param settings node configuration keys, such as {@code num.partitions}
     * @throws IllegalArgumentException with every invalid setting
     * @throws IllegalStateException if the node cannot start
     */
    public static EmbeddedBraid start(Map<String, String> settings) {
        Map<String, String> copy = Map.copyOf(settings);
        EmbeddedBraid braid = new EmbeddedBraid();
        try {
            braid.run(copy);
            return braid;
        } catch (RuntimeException | Error e) {
            braid.data.close();
            throw e;
        }
    }

    private void run(Map<String, String> settings) {
        Map<String, String> defaults = Map.of(
                "log.dirs",
                data.path().toString(),
                "listeners",
                "PLAINTEXT://" + ANY_PORT,
                "controller.listener",
                ANY_PORT,
                "raft.listener",
                ANY_PORT,
                "inter.broker.listener",
                ANY_PORT,
                "admin.listener",
                ANY_PORT,
                "group.initial.rebalance.delay.ms",
                "0",
                "group.streams.initial.rebalance.delay.ms",
                "0",
                // Each shard costs files and fsyncs. With two, tests cannot depend on the order of a single log.
                "shards.per.pool",
                "2",
                // The data is deleted with the node, so it need not survive a power failure.
                "flush",
                "replicated");
        CompletableFuture<Object> started = onNodeThread(() -> loader.loadClass(NODE_CLASS)
                .getConstructor(Map.class, Map.class)
                .newInstance(defaults, settings));
        KafkaClasses.initializeForNode(loader);
        KafkaClasses.initializeForClients(EmbeddedBraid.class.getClassLoader());
        node = await(started);
        // After a fatal error the node must stop serving, as a process would by exiting.
        var unused = onNodeThread(() -> {
            call("awaitStopped");
            return call("close");
        });
    }

    /** Returns the value for a client's {@code bootstrap.servers}: the address of the first entry of {@code listeners}. */
    public String bootstrapServers() {
        return (String) call("bootstrapServers");
    }

    /** Returns the host and port of the HTTP API, the web console and the metrics. */
    public String adminAddress() {
        return (String) call("adminAddress");
    }

    /**
     * Creates a topic unless it exists. This needs no credentials, even if the node's listeners do.
     *
     * @param configs topic configs, such as {@code cleanup.policy}
     * @throws IllegalArgumentException if the name, the partition count or a config is invalid
     */
    public void createTopic(String name, int partitions, Map<String, String> configs) {
        checkRunning();
        Class<?>[] types = {String.class, int.class, Map.class};
        await(onNodeThread(() -> call("createTopic", types, name, partitions, configs)));
    }

    /** @throws IllegalStateException if the node is closed or has stopped after a fatal error */
    void checkRunning() {
        checkNoFailure();
        if (closed) {
            throw new IllegalStateException("the Braid node is closed");
        }
    }

    private void checkNoFailure() {
        Optional<?> failure = (Optional<?>) call("failure");
        if (failure.isPresent()) {
            throw new IllegalStateException("the Braid node had to stop: " + failure.get());
        }
    }

    /**
     * Stops the node and deletes its temporary directory. A directory that you set in {@code log.dirs} is kept.
     *
     * @throws IllegalStateException if the node had already stopped after a fatal error
     */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            try (data) {
                await(onNodeThread(() -> call("close")));
            }
            checkNoFailure();
        }
    }

    /**
     * Runs a task on a new thread. The threads that the node starts from there inherit its group, context class loader
     * and daemon status. The test's interrupts, which would close the node's files, do not reach it.
     */
    private CompletableFuture<Object> onNodeThread(Callable<Object> task) {
        CompletableFuture<Object> result = new CompletableFuture<>();
        Runnable body = () -> {
            try {
                result.complete(task.call());
            } catch (Throwable e) {
                result.completeExceptionally(new CompletionException(e));
            }
        };
        Thread thread = new Thread(threads, body, "braid-embedded", 0, false);
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    private static Object await(CompletableFuture<Object> result) {
        try {
            return result.join();
        } catch (CompletionException e) {
            throw unchecked(e.getCause());
        }
    }

    private Object call(String method) {
        return call(method, new Class<?>[0]);
    }

    private Object call(String method, Class<?>[] types, Object... arguments) {
        try {
            return node.getClass().getMethod(method, types).invoke(node, arguments);
        } catch (ReflectiveOperationException e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(Throwable thrown) {
        Throwable cause = thrown instanceof InvocationTargetException ? thrown.getCause() : thrown;
        return cause instanceof RuntimeException runtime
                ? runtime
                : new IllegalStateException("the Braid node failed: " + cause, cause);
    }
}
