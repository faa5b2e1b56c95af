package io.braid.simulation.run;

import io.braid.simulation.agent.Probes;
import io.braid.simulation.cluster.Cluster;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestHeader;

/** Removes the work of kafka-clients that costs CPU time and tests nothing, and adds the retries of an application. */
final class KafkaClients {
    private static final String KAFKA = "org.apache.kafka.";

    /** Similar responses that follow each other within this time indicate retries without backoff. */
    private static final long REPEAT_MS = 10;

    private static final int FREE_REPEATS = 10;
    private static final long BACKOFF_MS = 50;

    private record Response(String clientId, short apiKey, int bytes) {}

    private static final class Repeats {
        long lastMs;
        int count;
    }

    private KafkaClients() {}

    static void adapt(World world) {
        // This registration with the JVM would outlive a killed process.
        Probes.skip(KAFKA + "common.utils.internals.AppInfoParser.registerAppInfo", null);
        Probes.skip(KAFKA + "common.utils.internals.AppInfoParser.unregisterAppInfo", null);
        // Nothing reads the metrics.
        Probes.skip(KAFKA + "common.metrics.Sensor.shouldRecord", false);
        Probes.skip(KAFKA + "common.metrics.Sensor.add", true);
        // The admin client repeats this lookup without backoff while a coordinator is unavailable.
        Probes.around(KAFKA + "clients.admin.internals.CoordinatorStrategy.handleResponse", call -> {
            Thread.sleep(BACKOFF_MS);
            return call.proceed();
        });
        Probes.around(KAFKA + "clients.NetworkClient.parseResponse", call -> {
            RequestHeader header = call.argument(RequestHeader.class);
            if (header.apiKey() != ApiKeys.PRODUCE) {
                int bytes = call.argument(ByteBuffer.class).remaining();
                backOff(world, new Response(header.clientId(), header.apiKey().id, bytes));
            }
            return call.proceed();
        });
    }

    /** Lets every consumer poll again after a broker has reported corruption, which lasts until another replica returns. */
    static void retryCorruptReads(Cluster cluster) {
        Probes.around(KAFKA + "clients.consumer.KafkaConsumer.poll", call -> {
            try {
                return call.proceed();
            } catch (KafkaException e) {
                cluster.world.checkAlways(
                        !(e.getCause() instanceof KafkaException cause
                                && String.valueOf(cause.getMessage()).contains("is corrupt")),
                        "a broker serves no corrupt batch",
                        () -> e + ": " + e.getCause());
                // A disk that loses flushed entries can leave a gap, which a leader has only if no other disk can fill
                // it.
                if (!(cluster.recordsCorrupted || cluster.world.isDataLost())
                        || !String.valueOf(e.getMessage()).startsWith("Encountered corrupt message")) {
                    throw e;
                }
                cluster.world.tally.count("polls that reported corruption");
                Thread.sleep(BACKOFF_MS);
                return ConsumerRecords.empty();
            }
        });
    }

    /** While a leader or coordinator is unavailable, the clients would repeat a lookup or fetch a thousand times per second. */
    private static void backOff(World world, Response response) {
        Map<Response, Repeats> all = SimProcess.current().local("repeated responses", HashMap::new);
        Repeats repeats = all.computeIfAbsent(response, first -> new Repeats());
        repeats.count = world.nowMs() - repeats.lastMs <= REPEAT_MS ? repeats.count + 1 : 0;
        if (repeats.count > FREE_REPEATS) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(BACKOFF_MS));
        }
        repeats.lastMs = world.nowMs();
    }
}
