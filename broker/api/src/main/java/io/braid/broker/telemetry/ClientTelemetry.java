package io.braid.broker.telemetry;

import io.braid.broker.component.Component;
import io.braid.broker.config.key.TelemetryKeys;
import io.braid.broker.config.value.ConfigValues;
import io.braid.broker.handler.HandlerTable;
import io.braid.broker.handler.Scheduler;
import io.braid.image.ClusterImage;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;

/** Connects the parts of client telemetry. Thread-safe. */
public final class ClientTelemetry implements Component {
    private static final long EXPIRY_INTERVAL_MS = 5_000;

    private final PushedMetrics pushed;
    private final GetTelemetrySubscriptionsHandler get;
    private final PushTelemetryHandler push;

    /** @param decoder a single thread that may block */
    public ClientTelemetry(
            NodeRuntime runtime,
            ConfigValues config,
            Supplier<ClusterImage> image,
            PushedMetrics pushed,
            Executor decoder) {
        MetricSubscriptions subscriptions = new MetricSubscriptions(image);
        this.pushed = pushed;
        this.get = new GetTelemetrySubscriptionsHandler(runtime, subscriptions, config.get(TelemetryKeys.MAX_BYTES));
        this.push = new PushTelemetryHandler(config, subscriptions, pushed, decoder);
    }

    /** Returns whether an API belongs to telemetry. Clients use these APIs whenever a broker advertises them. */
    public static boolean hasApi(short key) {
        return key == ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS.id || key == ApiKeys.PUSH_TELEMETRY.id;
    }

    @Override
    public void addTo(HandlerTable.Builder table) {
        table.kafka(ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS, get).kafka(ApiKeys.PUSH_TELEMETRY, push);
    }

    @Override
    public void schedule(Scheduler scheduler) {
        scheduler.every(EXPIRY_INTERVAL_MS, pushed::expire);
    }

    public PushTelemetryHandler pushHandler() {
        return push;
    }
}
