package io.braid.testcontainers;

import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/**
 * Waits until the node prints its ready line. Testcontainers' own strategies would wait for the entire timeout after an
 * invalid setting has stopped the node; this one fails immediately, with the node's message.
 */
final class ReadyLineWaitStrategy extends AbstractWaitStrategy {
    private static final long POLL_MS = 50;

    @Override
    protected void waitUntilReady() {
        long deadlineNs = System.nanoTime() + startupTimeout.toNanos();
        while (true) {
            boolean running = waitStrategyTarget.isRunning(); // first, so that a stopped node's log is complete
            String log = waitStrategyTarget.getLogs();
            if (!running) {
                throw new ContainerLaunchException("the Braid node exited: " + log);
            }
            if (log.contains("braid ready ")) {
                return;
            }
            if (System.nanoTime() - deadlineNs > 0) {
                throw new ContainerLaunchException("the Braid node was not ready within " + startupTimeout.toSeconds()
                        + " s; see its log, or raise withStartupTimeout: " + log);
            }
            try {
                Thread.sleep(POLL_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ContainerLaunchException("interrupted while waiting for the Braid node", e);
            }
        }
    }
}
