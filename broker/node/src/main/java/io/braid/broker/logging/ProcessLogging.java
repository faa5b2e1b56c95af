package io.braid.broker.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.List;
import java.util.Map;

/**
 * The default logging configuration: key=value lines on standard error, which leaves standard output to commands. INFO
 * is for changes of role or life cycle. The configuration is Java code because parsing an XML file would take a tenth
 * of a node's startup time.
 *
 * <p>To use your own file, set {@code BRAID_JVM_OPTS=-Dlogback.configurationFile=FILE}. An embedded node ignores
 * that property, which configures the host program's Logback, and logs only warnings by default.
 */
@ConfiguratorRank(ConfiguratorRank.CUSTOM_HIGH_PRIORITY)
public final class ProcessLogging extends ContextAwareBase implements Configurator {
    private static final List<String> FILES = List.of("logback-test.xml", "logback.xml");

    /** The name of the class loader in which the JUnit extension runs its nodes. */
    private static final String EMBEDDED_LOADER = "braid-embedded";

    /**
     * Loggers that write a line per connection or per connection attempt. Their repeated lines are replaced by a count.
     */
    private static final List<String> COUNTED = List.of(
            "io.braid.protocol.network",
            "io.braid.broker.authentication",
            "io.braid.broker.http.AdminServer",
            "org.apache.ratis");

    private static final Map<String, Level> LEVELS = Map.ofEntries(
            // CLI commands report rejected requests themselves.
            Map.entry("io.braid.client.MetadataFollower", Level.ERROR),
            Map.entry("io.braid.client.RoutingState", Level.ERROR),
            // At DEBUG, these log the bytes of objects and the headers of signed requests.
            Map.entry("org.apache.hc", Level.WARN),
            Map.entry("software.amazon.awssdk", Level.WARN),
            Map.entry("org.apache.ratis", Level.WARN),
            // These print stack traces on an ordinary leader change.
            Map.entry("org.apache.ratis.client.impl.OrderedAsync", Level.ERROR),
            Map.entry("org.apache.ratis.grpc.client", Level.ERROR),
            // This logs every attempt to reach a voter that is down; the node reports that once.
            Map.entry("org.apache.ratis.grpc.server.GrpcLogAppender", Level.ERROR),
            Map.entry("org.apache.ratis.thirdparty", Level.WARN),
            // Avro warns about the attributes of schemas that clients send.
            Map.entry("org.apache.avro", Level.ERROR),
            Map.entry("io.grpc", Level.WARN),
            Map.entry("io.netty", Level.WARN),
            Map.entry("net.openhft", Level.WARN),
            Map.entry("software.chronicle", Level.WARN));

    /** Ratis uses these loggers to complain that another node in the JVM has registered the same metrics. */
    private static final List<String> SILENT_IF_EMBEDDED =
            List.of("org.apache.ratis.util.JmxRegister", "org.apache.ratis.metrics.impl.MetricRegistriesImpl");

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        boolean embedded = EMBEDDED_LOADER.equals(getClass().getClassLoader().getName());
        if (!embedded && hasFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(level("braid.log.level", embedded ? Level.WARN : Level.INFO));
        root.addAppender(standardError(context));
        LEVELS.forEach((name, level) -> context.getLogger(name).setLevel(level));
        context.getLogger("org.apache.kafka").setLevel(level("braid.log.kafka", Level.WARN));
        if (embedded) {
            SILENT_IF_EMBEDDED.forEach(name -> context.getLogger(name).setLevel(Level.OFF));
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private boolean hasFile() {
        return System.getProperty("logback.configurationFile") != null
                || FILES.stream().anyMatch(file -> getClass().getClassLoader().getResource(file) != null);
    }

    private static Level level(String property, Level otherwise) {
        return Level.toLevel(System.getProperty(property), otherwise);
    }

    private static ConsoleAppender<ILoggingEvent> standardError(LoggerContext context) {
        RepetitionFilter filter = new RepetitionFilter();
        filter.setContext(context);
        COUNTED.forEach(filter::addLogger);
        filter.start();
        KeyValueLayout layout = new KeyValueLayout();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(layout);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setName("STDERR");
        appender.setTarget("System.err");
        appender.addFilter(filter);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
