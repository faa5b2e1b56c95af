package io.braid.broker.metadata;

import io.braid.broker.handler.GatewayView;
import io.braid.broker.handler.MetadataSource;
import io.braid.image.ClusterImage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the {@link ListenerView} of each listener, and rebuilds it when the image or a shard's readiness changes.
 * Thread-safe.
 */
public final class ListenerViews {

    private final int nodeId;
    private final MetadataSource metadata;
    private final ShardReadiness readiness;
    private final GatewayView gateways;
    private final Map<String, ListenerView> byListener = new ConcurrentHashMap<>();

    /**
     * @param nodeId this broker's id
     * @param readiness reports whether the shards that this broker leads accept writes
     * @param gateways the listeners whose clients see a single node
     */
    public ListenerViews(int nodeId, MetadataSource metadata, ShardReadiness readiness, GatewayView gateways) {
        this.nodeId = nodeId;
        this.metadata = metadata;
        this.readiness = readiness;
        this.gateways = gateways;
    }

    /** Returns this broker's latest image. */
    ClusterImage image() {
        return metadata.image();
    }

    int nodeId() {
        return nodeId;
    }

    /** Returns the current view for clients of {@code listener}. */
    ListenerView of(String listener) {
        ClusterImage image = metadata.image();
        ListenerView view = byListener.get(listener);
        if (view == null || view.image().version() != image.version() || !view.agreesWith(readiness)) {
            view = gateways.node(image, listener)
                    .map(node -> new ListenerView(image, node))
                    .orElseGet(() -> new ListenerView(image, listener, nodeId, readiness));
            byListener.put(listener, view);
        }
        return view;
    }
}
