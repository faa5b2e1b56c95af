package io.braid.broker.metrics;

import io.braid.protocol.runtime.NodeRuntime;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheus.PrometheusConfig;
import io.micrometer.prometheus.PrometheusMeterRegistry;
import java.io.IOException;
import java.io.Writer;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * All metrics of a node. Each component receives the part that it reports to. Thread-safe.
 *
 * <p>Create it before the quorum starts, because Ratis reports only the metric registries that are created afterward.
 */
public final class NodeMetrics implements AutoCloseable {

    private final NodeRuntime runtime;
    private final LongAdder unverifiedLogs = new LongAdder();
    /** The simpleclient registry, which Micrometer has deprecated in favor of the newer Prometheus client. */
    @SuppressWarnings("deprecation")
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private final Meters meters = new Meters(registry);
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final RequestMetrics requests = new RequestMetrics(meters);
    private final LogMetrics log = new LogMetrics(meters);
    private final TopicFileMetrics topicFiles = new TopicFileMetrics(meters);

    private final BalancerMetrics balancer = new BalancerMetrics(meters);
    private final CommandMetrics commands = new CommandMetrics(meters);
    private final GroupMetrics groups = new GroupMetrics(meters);
    private final TransactionMetrics transactions = new TransactionMetrics(meters);
    private final CleanerMetrics cleaner;
    private final TrafficMetrics traffic = new TrafficMetrics(meters, log::onRead, requests);
    private final QuotaMetrics quotas = new QuotaMetrics(meters);
    private final MirrorMetrics mirrors = new MirrorMetrics(registry);
    private final ArchiveMetrics archive = new ArchiveMetrics(meters);
    private final QueueMetrics queues;
    private final TelemetryMetrics telemetry = new TelemetryMetrics(meters);
    private final RatisMetrics ratis = new RatisMetrics(meters);
    private final TrafficHistory history = new TrafficHistory(registry);

    public NodeMetrics(NodeRuntime runtime) {
        this.runtime = runtime;
        this.queues = new QueueMetrics(runtime, meters);
        meters.registerLevels();
        cleaner = new CleanerMetrics(runtime, meters);
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        gc.bindTo(registry);
    }

    public RequestMetrics requests() {
        return requests;
    }

    public LogMetrics log() {
        return log;
    }

    /**
     * Sets the source of a gauge or counter. The scraping thread calls it, so it must be cheap and thread-safe, and must
     * not throw. A later source replaces that of a {@link Metric.Kind#LEVEL}; any other series keeps its first source.
     */
    public void bind(Metric metric, LongSupplier source, String... tagValues) {
        meters.bind(metric, source, tagValues);
    }

    public BalancerMetrics balancer() {
        return balancer;
    }

    public CommandMetrics commands() {
        return commands;
    }

    public GroupMetrics groups() {
        return groups;
    }

    public TransactionMetrics transactions() {
        return transactions;
    }

    public StateMetrics state() {
        return new StateMetrics(meters);
    }

    /** Counts the shards whose only replica leads with a log that may be incomplete. */
    public LongAdder unverifiedLogs() {
        return unverifiedLogs;
    }

    public TopicFileMetrics topicFiles() {
        return topicFiles;
    }

    public CleanerMetrics cleaner() {
        return cleaner;
    }

    public TrafficMetrics traffic() {
        return traffic;
    }

    public QuotaMetrics quotas() {
        return quotas;
    }

    public ArchiveMetrics archive() {
        return archive;
    }

    public MirrorMetrics mirrors() {
        return mirrors;
    }

    public QueueMetrics queues() {
        return queues;
    }

    public TelemetryMetrics telemetry() {
        return telemetry;
    }

    public TrafficHistory history() {
        return history;
    }

    /** Creates the health checks of a broker. */
    public HealthChecks healthChecks(int brokerId, BooleanSupplier coordinatorsNearlyFull) {
        return new HealthChecks(registry, brokerId, coordinatorsNearlyFull, runtime::monotonicMs);
    }

    /** Writes all meters, and then the metrics that clients have pushed, in the Prometheus text format, version 0.0.4. */
    public void scrape(Writer writer) throws IOException {
        ratis.refresh();
        registry.scrape(writer);
        telemetry.writePushed(writer);
    }

    MeterRegistry registry() {
        return registry;
    }

    @Override
    public void close() {
        ratis.close();
        gc.close();
        registry.close();
    }
}
