package io.braid.perf.measure;

/** Measures the elapsed time and a node's CPU time during one step. Owned by one thread. */
public final class NodeTimer {
    private final long pid;
    private long startNs;
    private long startCpuMs;

    public NodeTimer(long pid) {
        this.pid = pid;
        restart();
    }

    public void restart() {
        startCpuMs = ProcessStats.cpuMs(pid);
        startNs = System.nanoTime();
    }

    public double elapsedMs() {
        return (System.nanoTime() - startNs) / 1e6;
    }

    public long cpuMs() {
        return ProcessStats.cpuMs(pid) - startCpuMs;
    }
}
