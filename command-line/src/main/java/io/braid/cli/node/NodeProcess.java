package io.braid.cli.node;

import io.braid.broker.StartChecks;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.key.ApplicationListenerKeys;
import io.braid.broker.config.key.MqttKeys;
import io.braid.broker.config.key.NodeKeys;
import io.braid.broker.config.key.ShellValues;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.start.NodeStartException;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.protocol.memory.Parallelism;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/** Runs a node until it fails or the process receives a stop signal. */
public record NodeProcess(Console console, NodeLauncher launcher) {

    /** Returns when the node has stopped. */
    public void run(StartArguments arguments) throws InterruptedException {
        NodeConfig config = config(arguments);
        Parallelism.ofProcess()
                .nettyProperties(config.networkThreads())
                .forEach((name, value) -> System.getProperties().putIfAbsent(name, value.toString()));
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
    }

    /** Validates the configuration without starting the node. */
    void check(StartArguments arguments) {
        NodeConfig config = config(arguments);
        try {
            StartChecks.run(config);
        } catch (NodeStartException e) {
            throw CliException.usage(e.getMessage());
        }
        NodeConfig.Listeners addresses = config.listeners();
        console.line("the configuration of node " + config.node().nodeId() + " is valid");
        if (config.node().isBroker()) {
            show(NodeKeys.LISTENERS, addresses.clients());
            show(NodeKeys.ADVERTISED_LISTENERS, addresses.advertised());
            show(NodeKeys.INTER_BROKER_LISTENER, List.of(addresses.interBroker()));
            show(NodeKeys.ADVERTISED_INTER_BROKER_LISTENER, List.of(addresses.interBrokerAdvertised()));
            config.values()
                    .get(ApplicationListenerKeys.LISTENER)
                    .ifPresent(address -> show(ApplicationListenerKeys.LISTENER, List.of(address)));
            config.values().get(MqttKeys.LISTENER).ifPresent(address -> show(MqttKeys.LISTENER, List.of(address)));
        }
        if (config.node().isController()) {
            show(NodeKeys.CONTROLLER_LISTENER, List.of(addresses.controller()));
            if (!config.quorum().voters().isEmpty()) {
                show(NodeKeys.RAFT_LISTENER, List.of(addresses.raft()));
            }
        }
        show(NodeKeys.ADMIN_LISTENER, List.of(addresses.admin()));
        show(NodeKeys.LOG_DIRS, config.logDirectories());
    }

    private void show(ConfigKey<?> key, List<?> values) {
        console.line("  " + key + "=" + values.stream().map(Object::toString).collect(Collectors.joining(",")));
    }

    /** Returns the configuration, or throws a {@link CliException} with all its problems. */
    public static NodeConfig config(StartArguments arguments) {
        NodeConfigSources sources = new NodeConfigSources();
        try {
            if (arguments.file() != null) {
                sources.file(Path.of(ShellValues.path(arguments.file().toString())));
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
            sources.warnings()
                    .forEach(warning ->
                            LoggerFactory.getLogger(NodeProcess.class).warn("{}", warning));
            return config;
        } catch (ConfigException e) {
            throw CliException.usage(
                    e.problems().stream().map(ConfigProblem::message).toList());
        }
    }
}
