package io.braid.junit;

import java.util.List;

/**
 * Initializes the message classes of kafka-clients, which the node and the test's clients each load from their own copy.
 * The test's thread does this while it would otherwise wait for the first node. Stateless.
 */
final class KafkaClasses {
    private static final String PROTOCOL = "org.apache.kafka.common.protocol.";

    /** Every client needs these classes, which load about a thousand others. */
    private static final List<String> COMMON = List.of(PROTOCOL + "ApiKeys", PROTOCOL + "Errors");

    private KafkaClasses() {}

    /**
     * Initializes the field types. Call before other threads use the loader: the types' superclass instantiates its own
     * subclasses, so concurrent initialization could deadlock.
     */
    static void initializeTypes(ClassLoader loader) {
        initialize(PROTOCOL + "types.Type", loader);
    }

    /** Initializes the node's messages, which do not log and therefore cannot race with the setup of its logging. */
    static void initializeForNode(ClassLoader loader) {
        initialize("org.apache.kafka.common.message.ApiMessageType", loader);
    }

    static void initializeForClients(ClassLoader loader) {
        COMMON.forEach(name -> initialize(name, loader));
    }

    private static void initialize(String name, ClassLoader loader) {
        try {
            Class.forName(name, true, loader);
        } catch (ClassNotFoundException | LinkageError e) {
            // A test does not need kafka-clients. If it uses a broken copy, the JVM reports the error there.
        }
    }
}
