package io.braid.cli.node;

import io.braid.broker.config.ConfigException;
import io.braid.broker.config.ConfigProblem;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.NodeKeys;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.LoggerFactory;

/** Runs a node until it fails or the process receives a stop signal. */
public final class NodeProcess {
    private final Console console;
    private final NodeLauncher launcher;

    public NodeProcess(Console console, NodeLauncher launcher) {
        this.console = console;
        this.launcher = launcher;
    }

    /** Returns the exit code when the node has stopped. */
    public int run(StartArguments arguments) throws InterruptedException {
        NodeConfig config = config(arguments);
        if (config == null) {
            return ExitCode.USAGE;
        }
        AtomicBoolean stopRequested = new AtomicBoolean();
        Thread main = Thread.currentThread();
        StopSignals.onStop(() -> {
            stopRequested.set(true);
            main.interrupt();
        });
        try (NodeLauncher.Running node = launcher.start(config)) {
            console.line(node.readyLine(ManagementFactory.getRuntimeMXBean().getStartTime()));
            console.flush();
            ServiceManager.notifyReady(System.getenv(), console);
            Optional<String> reason = node.awaitStopped();
            if (reason.isPresent()) {
                throw CliException.failed("the node had to stop: " + reason.get());
            }
        } catch (InterruptedException | CliException e) {
            if (!stopRequested.get()) {
                throw e;
            }
        }
        return ExitCode.DONE;
    }

    /** Returns the configuration, or prints its problems and returns null. */
    private NodeConfig config(StartArguments arguments) {
        NodeConfigSources sources = new NodeConfigSources();
        try {
            if (arguments.file() != null) {
                sources.file(arguments.file());
            }
        } catch (IOException e) {
            throw CliException.usage(e.getMessage());
        }
        Map<String, String> settings = new LinkedHashMap<>(arguments.settings());
        if (arguments.data() != null && settings.putIfAbsent(NodeKeys.LOG_DIRS.name(), arguments.data()) != null) {
            throw CliException.usage("specify --data or --set log.dirs, not both");
        }
        sources.environment(System.getenv()).settings(settings).systemProperties(System.getProperties());
        try {
            NodeConfig config = sources.parse();
            sources.warnings().forEach(warning -> LoggerFactory.getLogger(NodeProcess.class)
                    .warn("{}", warning));
            return config;
        } catch (ConfigException e) {
            for (ConfigProblem problem : e.problems()) {
                console.error(problem.message());
            }
            return null;
        }
    }
}
