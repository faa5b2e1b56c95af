package io.braid.jmh;

import com.sun.management.ThreadMXBean;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Counts the heap bytes that one operation of each benchmark allocates on the calling thread.
 *
 * <p>The C2 compiler's escape analysis removes allocations depending on what ran earlier. Counting therefore runs
 * without C2 ({@code -XX:TieredStopAtLevel=1}), where every executed {@code new} allocates. The counts are upper bounds
 * for {@code -prof gc} and do not depend on the run, the machine or the warm-up.
 */
public final class AllocationCounter {
    /** These options make the counts independent of the machine. */
    static final List<String> JVM_OPTIONS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xms512m", "-Xmx512m", "-XX:+UseCompressedOops");

    private static final int WARM_UP = 3_000;
    private static final int OPERATIONS = 4_096;
    private static final int ROUNDS = 3;

    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private AllocationCounter() {}

    /** Prints {@code Class.method bytes} lines for the named classes, or for all. Exits with 1 if a benchmark fails. */
    public static void main(String[] classes) throws InterruptedException {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        // Netty recycles objects only on its own thread type, which event loops use.
        Thread thread = new FastThreadLocalThread(() -> {
            try {
                countAll(Arrays.asList(classes));
            } catch (Throwable e) { // A benchmark may throw anything.
                failure.set(e);
            }
        });
        thread.start();
        thread.join();
        if (failure.get() != null) {
            failure.get().printStackTrace();
            System.exit(1);
        }
    }

    private static void countAll(List<String> classes) throws Throwable {
        for (Class<?> benchmark : HotPaths.BENCHMARKS) {
            if (classes.isEmpty() || classes.contains(benchmark.getSimpleName())) {
                count(benchmark).forEach((name, bytes) -> System.out.println(name + " " + bytes));
            }
        }
    }

    private static SortedMap<String, Long> count(Class<?> benchmark) throws Throwable {
        SortedMap<String, Long> counts = new TreeMap<>();
        List<Method> operations = Arrays.stream(benchmark.getMethods())
                .filter(method -> method.isAnnotationPresent(Benchmark.class))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        for (Method operation : operations) {
            Object instance = benchmark.getConstructor().newInstance();
            for (Method setup : benchmark.getMethods()) {
                if (setup.isAnnotationPresent(Setup.class)) {
                    setup.invoke(instance);
                }
            }
            MethodHandle call = MethodHandles.lookup()
                    .unreflect(operation)
                    .bindTo(instance)
                    .asType(MethodType.methodType(void.class));
            counts.put(benchmark.getSimpleName() + "." + operation.getName(), bytesPerOperation(call));
            for (Method tearDown : benchmark.getMethods()) {
                if (tearDown.isAnnotationPresent(TearDown.class)) {
                    tearDown.invoke(instance);
                }
            }
        }
        return counts;
    }

    /** Returns the minimum of several rounds, which excludes one-time allocations such as table growth. */
    private static long bytesPerOperation(MethodHandle call) throws Throwable {
        run(call, WARM_UP);
        long least = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            long before = THREADS.getCurrentThreadAllocatedBytes();
            run(call, OPERATIONS);
            least = Math.min(least, THREADS.getCurrentThreadAllocatedBytes() - before);
        }
        return Math.round((double) least / OPERATIONS);
    }

    private static void run(MethodHandle call, int times) throws Throwable {
        for (int i = 0; i < times; i++) {
            call.invokeExact();
        }
    }
}
