package io.braid.perf.measure;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;

/** Creates and deletes the topics of a workload, and identifies the broker. Owned by one thread; blocks. */
public final class LoadSession implements AutoCloseable {
    private static final int CALL_MS = 300_000;

    private final LoadOptions options;
    private final Admin admin;
    private final String broker;
    private final String prefix;
    private int topicsMade;

    /**
     * Connects to the cluster.
     *
     * @param description the workload name, used in the default topic prefix
     * @throws ExecutionException if the brokers return an error
     * @throws TimeoutException if no broker responds
     */
    public LoadSession(LoadOptions options, String description)
            throws ExecutionException, InterruptedException, TimeoutException {
        this.options = options;
        this.prefix = options.topic().orElse("perf-" + description + "-" + Long.toString(System.nanoTime(), 36));
        Map<String, Object> settings = options.brokers().forKafka();
        settings.put("client.id", "braid-perf-admin");
        settings.put("request.timeout.ms", CALL_MS);
        settings.put("default.api.timeout.ms", CALL_MS);
        this.admin = Admin.create(settings);
        try {
            this.broker = options.cluster().name(admin);
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            admin.close(Duration.ZERO);
            throw e;
        }
    }

    public Admin admin() {
        return admin;
    }

    /** Creates topics and waits until they accept writes. */
    public LoadTopics create(int partitions) throws ExecutionException, InterruptedException, TimeoutException {
        LoadTopics topics = new LoadTopics(
                prefix + "-" + topicsMade++, partitions, options.perTopic(partitions), options.replicas());
        topics.create(admin);
        PartitionReadiness.await(options.brokers(), topics);
        return topics;
    }

    /** Deletes the topics unless {@code --keep} is set. */
    public void delete(LoadTopics topics) throws ExecutionException, InterruptedException, TimeoutException {
        if (!options.keep()) {
            topics.delete(admin);
        }
    }

    /**
     * Returns a result line with the parameters of the run: workload, broker, client, size, partitions,
     * partitionsPerTopic, replicas, rate (0 for unlimited) and rep.
     */
    public ResultLine line(String workload, LoadTopics topics, int rep) {
        return new ResultLine(workload)
                .put("broker", broker)
                .put("client", options.client().text())
                .put("size", options.size())
                .put("partitions", topics.partitions())
                .put("partitionsPerTopic", topics.perTopic())
                .put("replicas", topics.replicas())
                .put("rate", options.rate())
                .put("rep", rep);
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(10));
    }
}
