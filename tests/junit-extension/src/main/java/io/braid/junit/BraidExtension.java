package io.braid.junit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * A JUnit Jupiter extension that runs a real Braid node in the test's JVM.
 *
 * <pre>
 * &#64;RegisterExtension
 * static final BraidExtension braid = new BraidExtension().withTopic("orders", 3);
 *
 * config.put("bootstrap.servers", braid.bootstrapServers());
 * </pre>
 *
 * <p>In a static field, the extension runs one node for the test class and its nested classes. In an instance field, it
 * runs a new node for each test. A test fails if the node stops after a fatal error. Thread-safe, so tests can run in
 * parallel.
 */
public final class BraidExtension
        implements TestInstancePreConstructCallback,
                BeforeAllCallback,
                BeforeEachCallback,
                AfterEachCallback,
                AfterAllCallback {
    private static final String SPRING_PROPERTY = "spring.kafka.bootstrap-servers";

    /** The nodes that run until the JVM exits, by their settings. */
    private static final Map<Map<String, String>, EmbeddedBraid> SHARED = new ConcurrentHashMap<>();

    private record Topic(String name, int partitions, Map<String, String> configs) {}

    // All fields are guarded by this.
    private final Map<String, String> settings = new HashMap<>();
    private final List<Topic> topics = new ArrayList<>();
    /** The system properties to set, each with the value to restore. */
    private final Map<String, Optional<String>> properties = new HashMap<>();
    /** The unique ids of the running classes and tests that use the node. */
    private final Set<String> users = new HashSet<>();

    private boolean shared;
    private EmbeddedBraid node; // null unless started

    /** Creates an extension whose node has the default settings and no topics. */
    public BraidExtension() {}

    /**
     * Returns an extension for Spring Boot tests. It sets {@code spring.kafka.bootstrap-servers}, and its node is {@link
     * #shared} because Spring reuses application contexts in later test classes.
     */
    public static BraidExtension forSpring() {
        return new BraidExtension().shared().withBootstrapProperty(SPRING_PROPERTY);
    }

    /** Sets a node configuration key, such as {@code auto.create.topics.enable}. */
    public synchronized BraidExtension withConfig(String key, String value) {
        checkNotStarted();
        settings.put(key, value);
        return this;
    }

    /** Creates a topic when the node starts. */
    public BraidExtension withTopic(String name, int partitions) {
        return withTopic(name, partitions, Map.of());
    }

    /** Creates a topic with topic configs, such as {@code cleanup.policy}, when the node starts. */
    public synchronized BraidExtension withTopic(String name, int partitions, Map<String, String> configs) {
        checkNotStarted();
        topics.add(new Topic(name, partitions, Map.copyOf(configs)));
        return this;
    }

    /**
     * Sets a system property to {@link #bootstrapServers} while the node runs. Test classes that run in parallel must
     * not set the same property for different nodes.
     */
    public synchronized BraidExtension withBootstrapProperty(String name) {
        checkNotStarted();
        properties.put(name, Optional.empty());
        return this;
    }

    /**
     * Uses one node for all shared extensions that have the same settings. That node keeps its topics and runs until
     * the JVM exits.
     */
    public synchronized BraidExtension shared() {
        checkNotStarted();
        shared = true;
        return this;
    }

    /** Returns the value for a client's {@code bootstrap.servers}. Starts the node if necessary. */
    public String bootstrapServers() {
        return node().bootstrapServers();
    }

    /** Returns the host and port of the HTTP API, the web console and the metrics. Starts the node if necessary. */
    public String adminAddress() {
        return node().adminAddress();
    }

    /** Starts the node before a test instance exists, because Spring may load its context before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
        node();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        acquire(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        acquire(context);
    }

    @Override
    public void afterEach(ExtensionContext context) {
        release(context);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        release(context);
    }

    private synchronized void acquire(ExtensionContext context) {
        users.add(context.getUniqueId());
        node().checkRunning();
    }

    private synchronized void release(ExtensionContext context) {
        users.remove(context.getUniqueId());
        if (node == null) {
            return;
        }
        if (users.isEmpty()) {
            stop();
        } else {
            node.checkRunning();
        }
    }

    private synchronized EmbeddedBraid node() {
        if (node == null) {
            node = shared
                    ? SHARED.computeIfAbsent(Map.copyOf(settings), EmbeddedBraid::start)
                    : EmbeddedBraid.start(settings);
            properties.replaceAll(
                    (name, none) -> Optional.ofNullable(System.setProperty(name, node.bootstrapServers())));
            try {
                topics.forEach(topic -> node.createTopic(topic.name(), topic.partitions(), topic.configs()));
            } catch (RuntimeException e) {
                stop();
                throw e;
            }
        }
        return node;
    }

    private void stop() {
        EmbeddedBraid stopping = node;
        node = null;
        if (shared) {
            stopping.checkRunning(); // The properties stay set, because a parallel class may still need them.
            return;
        }
        properties.forEach((name, previous) ->
                previous.ifPresentOrElse(value -> System.setProperty(name, value), () -> System.clearProperty(name)));
        stopping.close();
    }

    private void checkNotStarted() {
        if (node != null) {
            throw new IllegalStateException(
                    "the node has already started; configure the extension where you create it");
        }
    }
}
