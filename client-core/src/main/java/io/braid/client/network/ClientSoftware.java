package io.braid.client.network;

import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.apache.kafka.common.message.ApiVersionsRequestData;

/** The name and version that Braid's clients report to brokers (KIP-511). Thread-safe. */
public final class ClientSoftware {
    private static final String NAME = "braid-client";
    private static final String UNKNOWN = "unknown";
    private static final String VERSION = readVersion();

    private ClientSoftware() {}

    /** Creates an ApiVersions request for version 3 or later. */
    public static ApiVersionsRequestData apiVersionsRequest() {
        return new ApiVersionsRequestData().setClientSoftwareName(NAME).setClientSoftwareVersion(VERSION);
    }

    /**
     * Reads the version from the build properties. Falls back to "unknown" if the resource is missing or malformed,
     * because brokers reject malformed versions.
     */
    private static String readVersion() {
        try (InputStream in = ClientSoftware.class.getResourceAsStream("build.properties")) {
            Properties build = new Properties();
            if (in != null) {
                build.load(in);
            }
            String version = build.getProperty("version", UNKNOWN);
            return version.matches("[0-9][a-zA-Z0-9.-]*[a-zA-Z0-9]") ? version : UNKNOWN;
        } catch (IOException e) {
            return UNKNOWN;
        }
    }
}
