package io.braid.broker.handler;

import io.braid.controller.MetadataVersion;
import io.braid.protocol.BraidIdentity;

/**
 * The names under which clients see {@link MetadataVersion}. Kafka's tools translate the level of
 * {@code metadata.version} to a Kafka release, so they get the level of the release that Braid implements, and Braid's
 * own level as {@link #BRAID_NAME}. Braid's clients and command line expect Braid's level as {@code metadata.version}.
 * Stateless.
 */
public final class MetadataFeature {
    public static final String BRAID_NAME = BraidIdentity.FEATURE;

    /** Kafka's level for 4.3-IV0. It must stay above Braid's levels, so that updates are unambiguous. */
    public static final short KAFKA_LEVEL = 30;

    private MetadataFeature() {}

    /**
     * Returns whether the client is one of Braid's, in any release. Its producer must never see Kafka's level, or it
     * would send conditional appends to brokers that ignore the condition.
     *
     * @param softwareName the name in the client's ApiVersions request
     */
    public static boolean expectsBraidLevel(String softwareName, String clientId) {
        return isBraidLibrary(softwareName) || clientId.equals("braid-cli");
    }

    public static boolean isBraidLibrary(String softwareName) {
        return softwareName.equals("braid-client");
    }

    public static boolean hasName(String feature) {
        return feature.equals(MetadataVersion.FEATURE) || feature.equals(BRAID_NAME);
    }

    /** Returns the level that an update requests. Kafka's level selects everything that this release supports. */
    public static short requestedLevel(String feature, short level) {
        return feature.equals(MetadataVersion.FEATURE) && level == KAFKA_LEVEL ? MetadataVersion.LATEST : level;
    }
}
