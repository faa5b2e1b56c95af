package io.braid.cli.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.braid.broker.BraidNode;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.start.NodeStartException;
import io.braid.cli.console.CliException;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/** Starts a real {@code BraidNode}. */
public final class BraidNodeLauncher implements NodeLauncher {

    @Override
    public Running start(NodeConfig config) {
        try {
            BraidNode node = BraidNode.start(config);
            Thread.setDefaultUncaughtExceptionHandler(node::onThreadDied);
            return new RunningNode(node);
        } catch (NodeStartException e) {
            throw CliException.failed(e.getMessage(), e);
        }
    }

    private record RunningNode(BraidNode node) implements Running {

        @Override
        public String readyLine(long startedMs) {
            return node.readyLine(startedMs);
        }

        @Override
        public Optional<String> awaitStopped() throws InterruptedException {
            return node.awaitStopped();
        }

        @Override
        public void close() {
            silenceRatis();
            node.close();
        }

        /** Turns off Ratis logging. During a clean shutdown, it logs a stack trace for every peer that still calls. */
        private static void silenceRatis() {
            if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
                loggers.getLoggerList().stream()
                        .filter(logger -> logger.getName().startsWith("org.apache.ratis"))
                        .forEach(logger -> logger.setLevel(Level.OFF));
            }
        }
    }
}
