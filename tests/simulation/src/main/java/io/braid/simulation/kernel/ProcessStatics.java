package io.braid.simulation.kernel;

import io.braid.protocol.runtime.NodeRuntime;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** Gives each process its own value of the static fields that hold threads, budgets or counters. */
public final class ProcessStatics {
    private static final String SAME = "";
    private static final String CONSTRUCTOR = "<init>";

    /** The method that creates each field's value. */
    private static final Map<String, String> FACTORIES = Map.ofEntries(
            Map.entry("io/netty/util/concurrent/GlobalEventExecutor.INSTANCE", CONSTRUCTOR),
            Map.entry("io/netty/util/concurrent/DefaultThreadFactory.poolId", SAME),
            Map.entry("io/netty/channel/DefaultChannelId.nextSequence", SAME),
            Map.entry("io/braid/client/network/EventLoops.sharedGroup", SAME),
            Map.entry("io/braid/client/network/EventLoops.sharedUsers", SAME),
            Map.entry("io/braid/client/network/LoginExchange.HASHING", "hashing"),
            Map.entry("org/apache/kafka/common/record/internal/CompressionRatioEstimator.COMPRESSION_RATIO", SAME),
            Map.entry("io/braid/client/producer/CompressionPool.POOL", "create"),
            Map.entry("io/braid/log/index/FenceCache.SHARED", "ofProcess"),
            Map.entry("io/braid/log/read/SortedWindows.SHARED", "ofProcess"),
            Map.entry("io/braid/log/segment/MappingBudget.PROCESS", CONSTRUCTOR),
            Map.entry("io/braid/protocol/runtime/NodeRuntime.SYSTEM", SAME));

    private static final Set<String> COPIED_TYPES = Set.of(
            "Ljava/util/concurrent/atomic/AtomicInteger;",
            "Ljava/util/concurrent/atomic/AtomicLong;",
            "Ljava/util/concurrent/Semaphore;",
            "Ljava/util/Random;");

    private ProcessStatics() {}

    /** Returns whether a field exists per process. Most of Netty's counters index tables of the whole JVM. */
    public static boolean includes(String field, String descriptor) {
        return FACTORIES.containsKey(field) || (COPIED_TYPES.contains(descriptor) && !field.startsWith("io/netty/"));
    }

    /** Returns the caller's value of a field, given the value that its class initializer set. */
    public static Object get(Object initial, String field) {
        SimThread thread = SimThread.current();
        if (thread == null || !thread.initializers.isEmpty()) {
            return initial instanceof Number ? create(initial, field) : initial;
        }
        return thread.process.local(field, () -> create(initial, field));
    }

    public static void put(Object value, String field) {
        SimProcess.current().setLocal(field, value);
    }

    private static Object create(Object initial, String field) {
        if (initial instanceof AtomicInteger counter) {
            return new AtomicInteger(counter.get());
        } else if (initial instanceof AtomicLong counter) {
            return new AtomicLong(counter.get());
        } else if (initial instanceof Semaphore budget) {
            return new Semaphore(budget.availablePermits(), budget.isFair());
        } else if (initial instanceof NodeRuntime) {
            return SimProcess.current().runtime();
        } else if (initial instanceof ConcurrentHashMap<?, ?>) {
            return new ConcurrentHashMap<>();
        } else if (initial instanceof Random) {
            return new Random(Calls.seed());
        }
        String factory = FACTORIES.getOrDefault(field, SAME);
        if (factory.equals(SAME)) {
            return initial;
        }
        try {
            Class<?> owner =
                    Class.forName(field.substring(0, field.indexOf('.')).replace('/', '.'));
            if (factory.equals(CONSTRUCTOR)) {
                Constructor<?> constructor = owner.getDeclaredConstructor();
                constructor.setAccessible(true);
                return constructor.newInstance();
            }
            Method method = owner.getDeclaredMethod(factory);
            method.setAccessible(true);
            return method.invoke(null);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create " + field, e);
        }
    }
}
