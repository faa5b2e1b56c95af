package io.braid.broker.node;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionEvaluationListener;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.EvaluatedCondition;
import org.awaitility.core.IgnoredException;

/**
 * Awaitility settings for tests of nodes. A condition runs on the calling thread, so it may use a consumer or a connection, and
 * an exception or a failed assertion in it ends the wait.
 */
public final class Waits {
    /** The poll interval for a condition that only reads memory. */
    public static final Duration FAST_POLL = Duration.ofMillis(5);

    private Waits() {}

    /** Waits for up to two minutes. The description states the expected condition and appears in the failure message. */
    public static ConditionFactory await(String description) {
        return Awaitility.await(description)
                .atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .pollInSameThread()
                .conditionEvaluationListener(new FailOnInterrupt(description))
                .dontCatchUncaughtExceptions(); // the handler is global, and nodes run in this JVM
    }

    /** Waits for as long as the longest test may run, so the test's own {@code @Timeout} usually ends the wait. */
    public static ConditionFactory awaitLong(String description) {
        return await(description).atMost(Duration.ofMinutes(15));
    }

    /**
     * Waits until a single node leads every partition of a topic. CreateTopics responds before the node has opened new
     * shards, so requests without retries need this.
     */
    public static void awaitLeaders(Admin admin, String topic) {
        await("every partition of " + topic + " has a leader")
                .until(() -> admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream()
                        .allMatch(partition -> partition.leader() != null));
    }

    /** Ends a wait when {@code @Timeout} interrupts the test. Awaitility itself ignores interrupts. */
    private record FailOnInterrupt(String description) implements ConditionEvaluationListener<Object> {
        @Override
        public void conditionEvaluated(EvaluatedCondition<Object> condition) {
            if (!condition.isSatisfied()) {
                check();
            }
        }

        @Override
        public void exceptionIgnored(IgnoredException ignored) {
            check();
        }

        private void check() {
            if (Thread.currentThread().isInterrupted()) {
                throw new AssertionError("interrupted while waiting until " + description);
            }
        }
    }
}
