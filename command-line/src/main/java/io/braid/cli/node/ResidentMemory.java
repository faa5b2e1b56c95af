package io.braid.cli.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import com.sun.management.VMOption;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies {@link HeapSizing} to this JVM, so that its resident memory follows its use. It belongs to the process instead of the
 * node, because an embedded node must not tune its application's heap. Owned by its thread.
 */
public final class ResidentMemory {
    private static final String MIN_FREE = "MinHeapFreeRatio";
    private static final String MAX_FREE = "MaxHeapFreeRatio";
    private static final String PERIODIC = "G1PeriodicGCInterval";

    private final HotSpotDiagnosticMXBean vm;
    private final HeapSizing sizing = new HeapSizing(Runtime.getRuntime().maxMemory());
    private final Map<String, MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .collect(Collectors.toMap(MemoryPoolMXBean::getName, pool -> pool));
    private final GarbageCollectorMXBean young = ManagementFactory.getGarbageCollectorMXBeans().stream()
            .filter(collector -> collector.getName().equals("G1 Young Generation"))
            .findAny()
            .orElseThrow();
    private final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private HeapSizing.Settings applied;

    private ResidentMemory(HotSpotDiagnosticMXBean vm) {
        this.vm = vm;
    }

    /** Starts a daemon thread, which ends immediately if the JVM's options already determine the heap's size. */
    public static void follow() {
        Thread thread = new Thread(ResidentMemory::runIfAdjustable, "braid-memory");
        thread.setDaemon(true);
        thread.start();
    }

    private static void runIfAdjustable() {
        try {
            HotSpotDiagnosticMXBean vm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            if (isAdjustable(vm)) {
                new ResidentMemory(vm).run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | LinkageError e) {
            log().info("event=heap_not_resized reason=\"the JVM does not support it: {}\"", e.toString());
        }
    }

    private static boolean isAdjustable(HotSpotDiagnosticMXBean vm) {
        return Boolean.parseBoolean(vm.getVMOption("UseG1GC").getValue())
                && Long.parseLong(vm.getVMOption("MinHeapSize").getValue())
                        < Runtime.getRuntime().maxMemory()
                && Stream.of(MIN_FREE, MAX_FREE, PERIODIC)
                        .allMatch(name -> vm.getVMOption(name).getOrigin() == VMOption.Origin.DEFAULT);
    }

    private void run() throws InterruptedException {
        while (true) {
            apply(sizing.next(new HeapSizing.Sample(
                    young.getCollectionCount(),
                    pools.get("G1 Eden Space").getUsage().getUsed(),
                    pools.get("G1 Old Gen").getUsage().getUsed(),
                    Runtime.getRuntime().totalMemory(),
                    cpuMs())));
            Thread.sleep(1000);
        }
    }

    private long cpuMs() {
        long[] timesNs = threads.getThreadCpuTime(threads.getAllThreadIds());
        return Arrays.stream(timesNs).filter(ns -> ns > 0).sum() / 1_000_000;
    }

    private void apply(HeapSizing.Settings next) {
        if (next.equals(applied)) {
            return;
        }
        // The JVM rejects a minimum above the maximum.
        if (next.maxFreePercent() >= Integer.parseInt(vm.getVMOption(MIN_FREE).getValue())) {
            vm.setVMOption(MAX_FREE, Integer.toString(next.maxFreePercent()));
        }
        vm.setVMOption(MIN_FREE, Integer.toString(next.minFreePercent()));
        vm.setVMOption(MAX_FREE, Integer.toString(next.maxFreePercent()));
        vm.setVMOption(PERIODIC, Long.toString(next.periodicMs()));
        applied = next;
        if (next.trimsNative()) {
            trimNative();
            log().debug("event=heap_shrunk bytes={}", Runtime.getRuntime().totalMemory());
        }
    }

    /** Releases the memory that glibc retains, most of which the JIT compiler has freed. */
    private static void trimNative() {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "systemTrimNativeHeap",
                            null,
                            null);
        } catch (JMException e) {
            log().debug("this JVM cannot trim the native heap: {}", e.toString());
        }
    }

    /** Avoids a static logger, whose initialization would race with that of the starting node. */
    private static Logger log() {
        return LoggerFactory.getLogger(ResidentMemory.class);
    }
}
