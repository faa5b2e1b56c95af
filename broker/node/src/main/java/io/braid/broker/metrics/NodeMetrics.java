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
    private final RequestMetrics requests;
    private final LogMetrics log;
    private final TopicFileMetrics topicFiles;
    private final NodeGauges gauges;
    private final BalancerMetrics balancer;
    private final CommandMetrics commands;
    private final GroupMetrics groups;
    private final TransactionMetrics transactions;
    private final CleanerMetrics cleaner;
    private final TrafficMetrics traffic;
    private final QuotaMetrics quotas;
    private final MirrorMetrics mirrors = new MirrorMetrics(registry);
    private final ArchiveMetrics archive = new ArchiveMetrics(new Meters(registry));
    private final QueueMetrics queues;
    private final TelemetryMetrics telemetry = new TelemetryMetrics(meters);
    private final RatisMetrics ratis;
    private final TrafficHistory history;

    public NodeMetrics(NodeRuntime runtime) {
        this.runtime = runtime;
        this.queues = new QueueMetrics(runtime, meters, registry);
        requests = new RequestMetrics(meters);
        log = new LogMetrics(meters);
        topicFiles = new TopicFileMetrics(meters);
        gauges = new NodeGauges(meters);
        commands = new CommandMetrics(meters);
        balancer = new BalancerMetrics(meters);
        groups = new GroupMetrics(meters, registry);
        transactions = new TransactionMetrics(meters);
        cleaner = new CleanerMetrics(runtime, meters);
        traffic = new TrafficMetrics(registry, log::onRead, requests);
        quotas = new QuotaMetrics(registry);
        ratis = new RatisMetrics(registry);
        history = new TrafficHistory(registry);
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

    public NodeGauges gauges() {
        return gauges;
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
        return new StateMetrics(meters, unverifiedLogs::sum);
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
