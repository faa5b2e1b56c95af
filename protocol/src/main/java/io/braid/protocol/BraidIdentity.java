package io.braid.protocol;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsResponseData;

/** Recognizes Braid by its ApiVersions response. Other vendors use API keys from 10,000 too, with other meanings. Stateless. */
public final class BraidIdentity {
    /** The supported feature by which a broker identifies itself. */
    public static final String FEATURE = "braid.metadata.version";

    /** The lowest metadata version whose brokers check every condition of an append, and keep commit markers. */
    public static final short MIN_LEVEL = 16;

    /** Releases up to 0.3.0 may omit the feature, but must not pass for Kafka. They serve these keys, and none of {@link #CONTROLLER_KEYS}. */
    private static final List<Integer> OPERATOR_KEYS = List.of(10_040, 10_041, 10_042);

    private static final List<Integer> CONTROLLER_KEYS = List.of(10_000, 10_001, 10_002);

    private BraidIdentity() {}

    public static boolean isBraid(ApiVersionsResponseData response) {
        Predicate<Integer> served = key -> response.apiKeys().find(key.shortValue()) != null;
        return response.supportedFeatures().find(FEATURE) != null
                || (OPERATOR_KEYS.stream().allMatch(served)
                        && CONTROLLER_KEYS.stream().noneMatch(served));
    }

    /** Returns whether a Braid cluster has reached {@link #MIN_LEVEL}. Braid reports Kafka's level only if it sends both names. */
    public static boolean hasMinLevel(ApiVersionsResponseData response) {
        return hasLevel(response, MIN_LEVEL);
    }

    /** Like {@link #hasMinLevel}, for any level. */
    public static boolean hasLevel(ApiVersionsResponseData response, short level) {
        return Stream.of(FEATURE, "metadata.version")
                .map(name -> response.finalizedFeatures().find(name))
                .filter(Objects::nonNull)
                .findFirst()
                .filter(feature -> feature.maxVersionLevel() >= level)
                .isPresent();
    }

    /** Returns the advertised APIs, without those of other vendors. */
    public static List<ApiVersionsResponseData.ApiVersion> usableApis(ApiVersionsResponseData response) {
        boolean braid = isBraid(response);
        return response.apiKeys().stream()
                .filter(api -> braid || api.apiKey() < ApiCatalog.FIRST_VENDOR_KEY)
                .toList();
    }

    /** Adds the feature with the supported metadata versions, and returns the response. */
    public static ApiVersionsResponseData addTo(ApiVersionsResponseData response, short min, short max) {
        response.supportedFeatures()
                .add(new ApiVersionsResponseData.SupportedFeatureKey()
                        .setName(FEATURE)
                        .setMinVersion(min)
                        .setMaxVersion(max));
        return response;
    }
}
