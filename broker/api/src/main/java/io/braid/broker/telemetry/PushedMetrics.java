package io.braid.broker.telemetry;

import io.braid.broker.config.MemoryPlan;
import io.braid.broker.config.key.TelemetryKeys;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.ClientSoftware;
import io.braid.protocol.Principal;
import io.braid.protocol.memory.MemoryShare;
import io.braid.protocol.network.SharedBudget;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.Uuid;

/**
 * The latest push of each client, within the node's budgets. Clients send cumulative sums, so a push replaces the
 * previous one, and nothing is lost when a client moves to another broker. Thread-safe.
 */
public final class PushedMetrics {
    /** A push stays for three push intervals, and at least this long. The last push of a closing client stays this long. */
    public static final long MIN_RETENTION_MS = 60_000;

    private static final int RETAINED_INTERVALS = 3;
    private static final String AGE = "braid_telemetry_push_age_seconds";

    /** The heap of a series besides its text. */
    private static final int SERIES_BYTES = 160;

    /** Includes the user, so that one user cannot replace the metrics of another. */
    private record Key(Principal user, Uuid id) {
        static Key of(ClientInstance client) {
            return new Key(client.caller().principal(), client.id());
        }
    }

    private record Push(
            String labels, ClientSoftware software, Map<Series, Double> values, long bytes, long timeMs, long endMs) {}

    private record Budget(SharedBudget shared, ToLongFunction<Push> cost, String limit) {}

    private final Budget clients;
    private final Budget series;
    private final List<Budget> budgets;
    private final LongSupplier clockMs;

    // Guarded by this.
    private final Map<Key, Push> pushes = new HashMap<>();

    /**
     * Creates an empty store.
     *
     * @param perUser whether one user may use only a share of each budget
     * @param clockMs a monotonic clock
     */
    public PushedMetrics(MemoryPlan memory, boolean perUser, LongSupplier clockMs) {
        ConfigValues config = memory.values();
        this.clients =
                budget(config, TelemetryKeys.MAX_CLIENTS, config.get(TelemetryKeys.MAX_CLIENTS), perUser, push -> 1);
        this.series = budget(
                config,
                TelemetryKeys.MAX_SERIES,
                config.get(TelemetryKeys.MAX_SERIES),
                perUser,
                push -> push.values().size());
        this.budgets = List.of(
                clients,
                series,
                budget(
                        config,
                        TelemetryKeys.HEAP_PERCENT,
                        memory.bytes(MemoryShare.CLIENT_METRICS),
                        perUser,
                        Push::bytes));
        this.clockMs = clockMs;
    }

    private static Budget budget(
            ConfigValues config, ConfigKey<Integer> key, long capacity, boolean perUser, ToLongFunction<Push> cost) {
        return new Budget(new SharedBudget(key.name(), capacity, perUser), cost, key.name() + "=" + config.get(key));
    }

    /**
     * Replaces a client's push.
     *
     * @param last whether the client is closing
     * @return the setting and value of the budget that the push exceeds, in which case the client has no metrics
     */
    public synchronized Optional<String> put(
            ClientInstance client, Map<Series, Double> values, int intervalMs, boolean last) {
        remove(client);
        Key key = Key.of(client);
        String labels = String.join(
                ",",
                Series.label("client_id", client.clientId()),
                Series.label("client_instance_id", client.id().toString()),
                Series.label("user", key.user().name()));
        // A scrape repeats the client's labels for each series.
        long bytes = (values.size() + 2L) * (SERIES_BYTES + labels.length())
                + values.keySet().stream().mapToLong(Series::length).sum();
        long nowMs = clockMs.getAsLong();
        long retentionMs = Math.max(MIN_RETENTION_MS, last ? 0 : (long) RETAINED_INTERVALS * intervalMs);
        Push push = new Push(labels, client.software(), values, bytes, nowMs, nowMs + retentionMs);
        for (int taken = 0; taken < budgets.size(); taken++) {
            Budget budget = budgets.get(taken);
            if (!budget.shared().tryTake(key.user(), budget.cost().applyAsLong(push))) {
                release(budgets.subList(0, taken), key, push);
                return Optional.of(budget.limit());
            }
        }
        pushes.put(key, push);
        return Optional.empty();
    }

    synchronized boolean hasPushedWithin(ClientInstance client, long ms) {
        Push push = pushes.get(Key.of(client));
        return push != null && clockMs.getAsLong() - push.timeMs() < ms;
    }

    synchronized void remove(ClientInstance client) {
        Key key = Key.of(client);
        Push push = pushes.remove(key);
        if (push != null) {
            release(budgets, key, push);
        }
    }

    /** Removes the metrics of clients that have stopped pushing. */
    public synchronized void expire() {
        long nowMs = clockMs.getAsLong();
        pushes.entrySet().removeIf(entry -> {
            boolean expired = nowMs >= entry.getValue().endMs();
            if (expired) {
                release(budgets, entry.getKey(), entry.getValue());
            }
            return expired;
        });
    }

    private static void release(List<Budget> from, Key key, Push push) {
        from.forEach(budget -> budget.shared().release(key.user(), budget.cost().applyAsLong(push)));
    }

    public long clientCount() {
        return clients.shared().used();
    }

    public long seriesCount() {
        return series.shared().used();
    }

    /** Writes all series in Prometheus's text format, which requires the series of a name to be adjacent. */
    public void writeTo(Writer out) throws IOException {
        record Sample(String client, String labels, double value) {}

        SortedMap<String, List<Sample>> byName = new TreeMap<>();
        for (Push push : snapshot()) {
            String software = ","
                    + Series.label("client_software_name", push.software().name()) + ","
                    + Series.label("client_software_version", push.software().version());
            byName.computeIfAbsent(AGE, name -> new ArrayList<>())
                    .add(new Sample(push.labels(), software, (clockMs.getAsLong() - push.timeMs()) / 1000.0));
            push.values()
                    .forEach((id, value) -> byName.computeIfAbsent(id.name(), name -> new ArrayList<>())
                            .add(new Sample(push.labels(), id.labels(), value)));
        }
        for (Map.Entry<String, List<Sample>> family : byName.entrySet()) {
            String name = family.getKey();
            out.write("# TYPE " + name + " " + Series.type(name) + "\n");
            for (Sample sample : family.getValue()) {
                out.write(name + "{" + sample.client() + sample.labels() + "} " + number(sample.value()) + "\n");
            }
        }
    }

    private synchronized List<Push> snapshot() {
        return List.copyOf(pushes.values());
    }

    private static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        return Double.toString(value);
    }
}
