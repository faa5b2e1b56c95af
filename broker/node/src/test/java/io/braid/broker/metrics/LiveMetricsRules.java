package io.braid.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.junit.ArchTest;
import io.braid.broker.coordinator.CoordinatorMemory;
import io.braid.broker.coordinator.TestCoordinatorMemory;
import io.braid.broker.group.TestOffsetStorage;
import io.braid.broker.group.service.GroupStats;
import io.braid.broker.group.store.OffsetStorage;
import io.braid.broker.operator.ShardStorage;
import io.braid.broker.queue.admin.QueueCensus;
import io.braid.broker.shard.component.StateCounters;
import io.braid.broker.shard.replica.OpenTransactionLimit;
import io.braid.broker.share.NamedTotals;
import io.braid.broker.share.QueueTotals;
import io.braid.controller.balance.BalancerStatus;
import io.braid.controller.balance.Remedy;
import io.braid.log.state.StateBudget;
import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.Principal;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.runtime.NodeRuntime;
import io.braid.quorum.BalancerActivity;
import io.micrometer.core.instrument.Measurement;
import io.micrometer.core.instrument.Meter;
import java.io.StringWriter;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;

/**
 * Checks that production code can change every metric. The test finds the recording methods and gauges that production code
 * refers to, calls exactly those with sample arguments, and expects each metric to change. A metric fails if no method updates
 * it, or if nothing calls that method. If your method takes a new type of argument, add a value to {@link #SAMPLES}.
 */
public class LiveMetricsRules {
    private static final Map<Class<?>, Object> SAMPLES = Map.ofEntries(
            Map.entry(short.class, (short) 1),
            Map.entry(int.class, 7),
            Map.entry(BalancerActivity.class, new BusyBalancer()),
            Map.entry(double.class, 0.5),
            Map.entry(String.class, "sample"),
            Map.entry(Path.class, Path.of("sample")),
            Map.entry(Uuid.class, Uuid.ONE_UUID),
            Map.entry(ApiKeys.class, ApiKeys.PRODUCE),
            Map.entry(Errors.class, Errors.CORRUPT_MESSAGE),
            Map.entry(CoordinatorMemory.class, TestCoordinatorMemory.exhausted()),
            Map.entry(OffsetStorage.class, TestOffsetStorage.inUse()),
            Map.entry(StateBudget.class, budgetInUse()),
            Map.entry(StateCounters.class, new StateCounters(one(), one(), one(), one(), one(), one())),
            Map.entry(OpenTransactionLimit.class, new OpenTransactionLimit()),
            Map.entry(LongSupplier.class, (LongSupplier) () -> 7),
            Map.entry(TelemetryMetrics.Exposition.class, (TelemetryMetrics.Exposition) writer -> {}),
            Map.entry(Collection.class, List.of()),
            Map.entry(List.class, List.of(new ShardStorage(1, 1, 1, 1, 1, 1, 1, 1000, 1, 1, 1, 1, 1, 1000, ""))),
            Map.entry(
                    QueueCensus.Counts.class,
                    new QueueCensus.Counts(
                            1, List.of(new NamedTotals("g", new QueueTotals(1, 1, 1, 1, 1, 1, 1, 1, 1, 1))), true)),
            Map.entry(Function.class, (Function<Uuid, Optional<String>>) id -> Optional.of("topic")),
            Map.entry(
                    Api.class,
                    ApiCatalog.builder()
                            .kafka(ApiKeys.PRODUCE)
                            .build()
                            .api((short) 0)
                            .orElseThrow()),
            Map.entry(
                    ConnectionState.class,
                    new ConnectionState(
                            NodeRuntime.SYSTEM,
                            1,
                            "PLAINTEXT",
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                            Principal.ANONYMOUS)),
            Map.entry(
                    GroupStats.class,
                    new GroupStats(
                            Map.of(new GroupStats.Kind("Classic", "Stable"), 3L),
                            List.of(new GroupStats.Lag("g", "t", 17)),
                            Set.of("wide"))));

    private final Set<Metric> unchanged = EnumSet.allOf(Metric.class);
    private final Map<Meter.Id, Double> values = new HashMap<>();

    private static final class BusyBalancer implements BalancerActivity {
        @Override
        public BalancerStatus status() {
            Remedy move = new Remedy(Remedy.Kind.REPLICA, 0, "", -1, 1, 2, 1, "");
            return new BalancerStatus(
                    "advise",
                    "unbalanced",
                    List.of(),
                    List.of(new BalancerStatus.Broker(1, 1, 1, 1)),
                    List.of(new BalancerStatus.Entry(1, move, BalancerStatus.Entry.ADVISED)));
        }

        @Override
        public long started(Remedy.Kind kind) {
            return 1;
        }
    }

    private static StateBudget budgetInUse() {
        StateBudget budget = new StateBudget(1024);
        budget.open().report(20, 10, false, true);
        budget.onLoaded();
        return budget;
    }

    private static LongAdder one() {
        LongAdder counter = new LongAdder();
        counter.increment();
        return counter;
    }

    @ArchTest
    void productionCodeCanChangeEveryMetric(JavaClasses production) throws Exception {
        try (NodeMetrics metrics = new NodeMetrics(NodeRuntime.SYSTEM)) {
            readChanges(metrics);
            unchanged.addAll(EnumSet.allOf(Metric.class));

            bindSources(production, metrics);
            for (Method accessor : NodeMetrics.class.getDeclaredMethods()) {
                if (accessor.getReturnType().getSimpleName().endsWith("Metrics")) {
                    record(production, metrics, accessor.invoke(metrics));
                }
            }
            MetricRegistryInfo ratis = new MetricRegistryInfo("peer-1", "braid-test", "live", "a registry of Ratis");
            MetricRegistries.global().create(ratis).counter("flushes").inc();
            metrics.scrape(new StringWriter());
            readChanges(metrics);
            MetricRegistries.global().remove(ratis);
        }

        assertThat(unchanged).as("metrics that production code never updates").isEmpty();
    }

    private static void bindSources(JavaClasses production, NodeMetrics metrics) {
        Arrays.stream(Metric.values())
                .filter(metric -> isUsed(production, metric))
                .forEach(metric -> metrics.bind(
                        metric,
                        () -> 7,
                        metric.tags().stream().map(tag -> "sample").toArray(String[]::new)));
    }

    private static boolean isUsed(JavaClasses production, Enum<?> gauge) {
        return production.get(gauge.getDeclaringClass()).getField(gauge.name()).getAccessesToSelf().stream()
                .anyMatch(access -> !isInMetrics(access.getOriginOwner()));
    }

    /** Makes two rounds, because some methods publish the values that others have recorded. */
    private void record(JavaClasses production, NodeMetrics metrics, Object recorder)
            throws ReflectiveOperationException {
        List<JavaMethod> called = production.get(recorder.getClass()).getMethods().stream()
                .filter(method ->
                        Arrays.asList(recorder.getClass().getMethods()).contains(method.reflect()))
                .filter(LiveMetricsRules::isCalled)
                .sorted(Comparator.comparing(JavaMethod::getFullName))
                .toList();
        for (boolean flag : List.of(false, true)) {
            for (JavaMethod method : called) {
                method.reflect().invoke(recorder, samples(method.reflect().getParameterTypes(), flag));
                readChanges(metrics);
            }
        }
    }

    /** Whether production code calls a method directly or through an interface. A listener that only forwards must itself be called. */
    private static boolean isCalled(JavaMethod method) {
        Stream<JavaMethod> declarations = Stream.concat(
                Stream.of(method),
                method.getOwner().getAllRawInterfaces().stream()
                        .flatMap(type -> type.getMethods().stream())
                        .filter(other -> hasSameSignature(method, other)));
        List<JavaCodeUnit> callers = declarations
                .flatMap(declaration -> declaration.getAccessesToSelf().stream())
                .map(JavaAccess::getOrigin)
                .toList();
        List<JavaCodeUnit> forwarders = method.getAccessesToSelf().stream()
                .map(JavaAccess::getOrigin)
                .filter(caller -> hasSameSignature(method, caller))
                .toList();
        // Events of an interface reach the recorder only if its forwarding listener, where there is one, passes them
        // on.
        boolean hasForwardingListener = method.getOwner().getAllRawInterfaces().stream()
                .filter(type -> type.getMethods().stream().anyMatch(other -> hasSameSignature(method, other)))
                .flatMap(type -> type.getAllSubclasses().stream())
                .anyMatch(listener -> listener.getFields().stream()
                        .anyMatch(field -> field.getRawType().equals(method.getOwner())));
        return (!hasForwardingListener || !forwarders.isEmpty())
                && callers.stream().anyMatch(caller -> !forwarders.contains(caller));
    }

    private static boolean hasSameSignature(JavaCodeUnit one, JavaCodeUnit other) {
        return one.getName().equals(other.getName())
                && one.getRawParameterTypes().equals(other.getRawParameterTypes());
    }

    private static boolean isInMetrics(JavaClass type) {
        return type.getPackageName().equals(Metric.class.getPackageName());
    }

    private static Object[] samples(Class<?>[] types, boolean flag) throws ReflectiveOperationException {
        List<Object> arguments = new ArrayList<>();
        for (Class<?> type : types) {
            if (type == boolean.class) {
                arguments.add(flag);
            } else if (type == long.class) {
                // Distinct, so that differences are not 0.
                arguments.add(1_000_000L * (types.length - arguments.size()));
            } else if (type.isEnum() && !SAMPLES.containsKey(type)) {
                arguments.add(type.getEnumConstants()[0]);
            } else if (type.isRecord() && !SAMPLES.containsKey(type)) {
                Constructor<?> constructor = type.getConstructors()[0];
                arguments.add(constructor.newInstance(samples(constructor.getParameterTypes(), flag)));
            } else {
                arguments.add(SAMPLES.get(type));
            }
        }
        return arguments.toArray();
    }

    private void readChanges(NodeMetrics metrics) {
        for (Meter meter : metrics.registry().getMeters()) {
            double value = 0;
            for (Measurement measurement : meter.measure()) {
                value += measurement.getValue();
            }
            Double before = values.put(meter.getId(), value);
            if (value != (before == null ? 0 : before)) {
                unchanged.removeIf(metric -> metric.meter().equals(meter.getId().getName()));
            }
        }
    }
}
