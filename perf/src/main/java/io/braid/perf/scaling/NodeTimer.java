package io.braid.perf.scaling;

import io.braid.perf.measure.ProcessStats;

/** Measures the elapsed time and a node's CPU time during one step. Owned by one thread. */
final class NodeTimer {
    private final long pid;
    private long startNs;
    private long startCpuMs;

    NodeTimer(long pid) {
        this.pid = pid;
        restart();
    }

    void restart() {
        startCpuMs = ProcessStats.cpuMs(pid);
        startNs = System.nanoTime();
    }

    double elapsedMs() {
        return (System.nanoTime() - startNs) / 1e6;
    }

    long cpuMs() {
        return ProcessStats.cpuMs(pid) - startCpuMs;
    }
}
