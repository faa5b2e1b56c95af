package io.braid.protocol.watch;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;

/** The key and the limits of the metadata watch. */
public final class WatchApi {
    /** Listed in ApiVersions by every broker that supports the watch. */
    public static final short KEY = 10_050;

    public static final short VERSION = 0;

    public static final String NAME = "MetadataWatch";

    /**
     * The key that gateways list in ApiVersions. This API takes the same request as the watch, and immediately returns
     * the brokers' direct addresses and the cluster id with which to verify them. The broker list is empty if there is
     * no direct route.
     */
    public static final short DIRECT_KEY = 10_051;

    public static final String DIRECT_NAME = "DirectBrokers";

    /** The maximum number of topics in one watch. A client covers any further topics with a prefix. */
    public static final int MAX_TOPICS = 20_000;

    /** The maximum time that a broker keeps a watch pending, in milliseconds. */
    public static final int MAX_WAIT_MS = 60_000;

    public static final ApiCatalog CATALOG = addTo(ApiCatalog.builder()).build();

    private WatchApi() {}

    public static Api api(short key) {
        return CATALOG.api(key).orElseThrow();
    }

    /** Adds both APIs to a client's catalog. */
    public static ApiCatalog.Builder addTo(ApiCatalog.Builder catalog) {
        return catalog.vendor(KEY, NAME, MetadataWatchRequest::new, MetadataWatchResponse::new)
                .vendor(DIRECT_KEY, DIRECT_NAME, MetadataWatchRequest::new, MetadataWatchResponse::new);
    }
}
