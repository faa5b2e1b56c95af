package io.braid.client.network;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.BraidIdentity;
import io.braid.protocol.keys.KeyApis;
import io.braid.protocol.page.PageApis;
import io.braid.protocol.scan.ScanApis;
import io.braid.protocol.watch.WatchApi;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The API versions that both a broker and this client support, and the cluster's feature levels. Immutable. */
public final class ApiVersionRanges {
    /** The requests that a client may send. */
    static final ApiCatalog CATALOG = PageApis.addTo(
                    WatchApi.addTo(ScanApis.addTo(KeyApis.addTo(ApiCatalog.builder()))))
            .kafka(ApiKeys.API_VERSIONS)
            .kafka(ApiKeys.METADATA)
            .kafka(ApiKeys.DESCRIBE_TOPIC_PARTITIONS)
            .kafka(ApiKeys.DESCRIBE_CONFIGS)
            .kafka(ApiKeys.LIST_CONFIG_RESOURCES)
            .kafka(ApiKeys.DESCRIBE_LOG_DIRS)
            .kafka(ApiKeys.DELETE_RECORDS)
            .kafka(ApiKeys.PRODUCE)
            .kafka(ApiKeys.FETCH)
            .kafka(ApiKeys.LIST_OFFSETS)
            .kafka(ApiKeys.OFFSET_FOR_LEADER_EPOCH)
            .kafka(ApiKeys.INIT_PRODUCER_ID)
            .kafka(ApiKeys.FIND_COORDINATOR)
            .kafka(ApiKeys.JOIN_GROUP)
            .kafka(ApiKeys.SYNC_GROUP)
            .kafka(ApiKeys.HEARTBEAT)
            .kafka(ApiKeys.LEAVE_GROUP)
            .kafka(ApiKeys.CONSUMER_GROUP_HEARTBEAT)
            .kafka(ApiKeys.SHARE_GROUP_HEARTBEAT)
            .kafka(ApiKeys.SHARE_FETCH)
            .kafka(ApiKeys.SHARE_ACKNOWLEDGE)
            .kafka(ApiKeys.OFFSET_COMMIT)
            .kafka(ApiKeys.OFFSET_FETCH)
            .kafka(ApiKeys.ADD_PARTITIONS_TO_TXN)
            .kafka(ApiKeys.ADD_OFFSETS_TO_TXN)
            .kafka(ApiKeys.TXN_OFFSET_COMMIT)
            .kafka(ApiKeys.END_TXN)
            .kafka(ApiKeys.SASL_HANDSHAKE)
            .kafka(ApiKeys.SASL_AUTHENTICATE)
            .build();

    private record Range(short min, short max) {}

    private final Map<Short, Range> ranges = new HashMap<>();
    private final Map<String, Short> features = new HashMap<>();

    ApiVersionRanges(ApiVersionsResponseData response) {
        BraidIdentity.usableApis(response).forEach(api -> {
            Optional<Api> ours = CATALOG.api(api.apiKey());
            if (ours.isPresent()) {
                short min = (short) Math.max(api.minVersion(), ours.get().minVersion());
                short max = (short) Math.min(api.maxVersion(), ours.get().maxVersion());
                if (min <= max) {
                    ranges.put(api.apiKey(), new Range(min, max));
                }
            }
        });
        response.finalizedFeatures().forEach(feature -> features.put(feature.name(), feature.maxVersionLevel()));
    }

    /** Returns the finalized level of a feature, or 0 if the cluster does not have it. */
    public int feature(String name) {
        return features.getOrDefault(name, (short) 0);
    }

    public boolean speaks(short key) {
        return ranges.containsKey(key);
    }

    /**
     * Returns the highest version, up to {@code limit}, that both sides support.
     *
     * @throws UnsupportedVersionException if there is none; retrying does not help
     */
    public short version(ApiKeys key, int limit) {
        Range range = ranges.get(key.id);
        if (range == null || range.min() > limit) {
            throw new UnsupportedVersionException(
                    "the broker does not support " + key + " in any version up to " + limit);
        }
        return (short) Math.min(range.max(), limit);
    }
}
