package io.braid.protocol;

import java.util.Collection;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * The request types and versions that one listener supports. Immutable.
 *
 * <p>A server builds its catalog from its handlers. Other requests are rejected and are not listed in ApiVersions.
 */
public final class ApiCatalog {
    /** The first of Braid's own API keys, which Kafka's clients ignore. */
    public static final short FIRST_VENDOR_KEY = 10_000;

    private final SortedMap<Short, Api> apis;
    private final Optional<Api>[] kafkaKeys; // indexed by key, so that the hot path neither boxes nor allocates
    private final ApiVersionCollection versions = new ApiVersionCollection(); // shared by all responses

    @SuppressWarnings({"unchecked", "rawtypes"})
    private ApiCatalog(SortedMap<Short, Api> apis) {
        this.apis = apis;
        int length = 1;
        for (short key : apis.keySet()) {
            length = key < FIRST_VENDOR_KEY ? key + 1 : length;
        }
        this.kafkaKeys = new Optional[length];
        for (int key = 0; key < length; key++) {
            kafkaKeys[key] = Optional.ofNullable(apis.get((short) key));
        }
        for (Api api : apis.values()) {
            versions.add(new ApiVersion()
                    .setApiKey(api.key())
                    .setMinVersion(api.minVersion())
                    .setMaxVersion(api.maxVersion()));
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Returns the request type with this key, if it is supported. */
    public Optional<Api> api(short key) {
        if (key >= 0 && key < kafkaKeys.length) {
            return kafkaKeys[key];
        }
        return key < FIRST_VENDOR_KEY ? Optional.empty() : Optional.ofNullable(apis.get(key));
    }

    /**
     * Returns the name of a key for metrics and logs. All unsupported keys are named {@code UNKNOWN}, which bounds
     * metric cardinality.
     */
    public String name(short key) {
        Optional<Api> api = api(key);
        return api.isPresent() ? api.get().name() : "UNKNOWN";
    }

    /** Returns all request types, sorted by key. */
    public Collection<Api> apis() {
        return Collections.unmodifiableCollection(apis.values());
    }

    /**
     * Creates a successful ApiVersions response. The caller sets the features and throttle time. The list of keys is
     * shared and must not be modified.
     */
    public ApiVersionsResponseData apiVersionsResponse() {
        return new ApiVersionsResponseData().setApiKeys(versions);
    }

    /**
     * Creates the response to an unsupported version of ApiVersions: error 35 and the list of keys, to be sent as
     * version 0.
     */
    public ApiVersionsResponseData unsupportedApiVersionsResponse() {
        return apiVersionsResponse().setErrorCode(Errors.UNSUPPORTED_VERSION.code());
    }

    /** Builds a catalog. Not thread-safe. */
    public static final class Builder {
        private final TreeMap<Short, Api> apis = new TreeMap<>();

        private Builder() {}

        /** Adds all stable versions of a Kafka request type. Produce starts at version 0; see KAFKA-18659. */
        public Builder kafka(ApiKeys key) {
            short min = key == ApiKeys.PRODUCE ? 0 : key.oldestVersion();
            return kafka(key, min, key.latestVersion(false));
        }

        /** Adds a Kafka request type in the versions from min to max. */
        public Builder kafka(ApiKeys key, short min, short max) {
            short oldest = key == ApiKeys.PRODUCE ? 0 : key.oldestVersion();
            if (min < oldest || max > key.latestVersion(true)) {
                throw new IllegalArgumentException(
                        "the message classes of " + key + " do not cover versions " + min + ".." + max);
            }
            return add(Api.kafka(key, min, max));
        }

        /** Adds a Braid request type that has only version 0; see {@link #FIRST_VENDOR_KEY}. */
        public Builder vendor(short key, String name, Supplier<ApiMessage> request, Supplier<ApiMessage> response) {
            return add(new Api(key, name, (short) 0, (short) 0, null, request, response, false));
        }

        /** Like {@link #vendor}, but responses may be sent out of order; see {@link Api#respondsOutOfOrder}. */
        public Builder vendorInAnyOrder(
                short key, String name, Supplier<ApiMessage> request, Supplier<ApiMessage> response) {
            return add(new Api(key, name, (short) 0, (short) 0, null, request, response, true));
        }

        public ApiCatalog build() {
            return new ApiCatalog(new TreeMap<>(apis));
        }

        /** Adds a request type, for example of another catalog. */
        public Builder add(Api api) {
            if (apis.putIfAbsent(api.key(), api) != null) {
                throw new IllegalArgumentException("key " + api.key() + " was added twice");
            }
            return this;
        }
    }
}
