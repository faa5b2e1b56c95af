package io.braid.protocol;

import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * One supported request type: its key, its versions, and factories for its messages. Immutable.
 *
 * <p>Kafka's keys get their header versions from the generated classes. Braid's own keys, called vendor keys, always
 * use the flexible headers (request header 2, response header 1).
 *
 * @param name the name for logs and metrics, such as {@code PRODUCE}
 * @param type null for a vendor key
 * @param respondsOutOfOrder whether a response is sent as soon as it is ready, possibly before responses to earlier
 *     requests. Such requests do not count toward a connection's in-flight limit, so their handler must bound them.
 */
public record Api(
        short key,
        String name,
        short minVersion,
        short maxVersion,
        ApiMessageType type,
        Supplier<ApiMessage> request,
        Supplier<ApiMessage> response,
        boolean respondsOutOfOrder) {
    public Api {
        if (minVersion < 0 || maxVersion < minVersion) {
            throw new IllegalArgumentException(
                    "versions of " + name + " must be 0 <= min <= max: " + minVersion + ".." + maxVersion);
        }
        if (type == null && key < ApiCatalog.FIRST_VENDOR_KEY) {
            throw new IllegalArgumentException(
                    "vendor key " + key + " of " + name + " must be at least " + ApiCatalog.FIRST_VENDOR_KEY);
        }
    }

    static Api kafka(ApiKeys key, short minVersion, short maxVersion) {
        ApiMessageType type = key.messageType;
        return new Api(key.id, key.name(), minVersion, maxVersion, type, type::newRequest, type::newResponse, false);
    }

    public boolean supports(short version) {
        return version >= minVersion && version <= maxVersion;
    }

    /** Creates an empty request to decode into. */
    public ApiMessage newRequest() {
        return request.get();
    }

    /** Creates an empty response to decode into. */
    public ApiMessage newResponse() {
        return response.get();
    }

    /**
     * Returns the request header version. Version 1 has key, version, correlation id and client id; version 2 adds
     * tagged fields.
     */
    public short requestHeaderVersion(short version) {
        return type == null ? 2 : type.requestHeaderVersion(version);
    }

    /** Returns the response header version. Version 0 has the correlation id; version 1 adds tagged fields. */
    public short responseHeaderVersion(short version) {
        return type == null ? 1 : type.responseHeaderVersion(version);
    }

    @Override
    public String toString() {
        return name + "(" + key + ") " + minVersion + ".." + maxVersion;
    }
}
