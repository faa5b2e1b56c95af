package io.braid.protocol;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Decodes the frames of one connection into requests. Owned by the connection's event loop.
 *
 * <p>An unsupported request causes an {@link InvalidRequestException}, with two exceptions that Kafka's clients depend
 * on. An unknown version of ApiVersions gets a version 0 response with error 35 and the list of keys (KIP-511). Produce
 * 0-2, which must be advertised (KAFKA-18659), gets an error for each partition.
 */
public final class RequestDecoder {
    private static final int FIXED_HEADER_BYTES = 10; // key, version, correlation id, client id length

    private final ApiCatalog catalog;
    private final int maxPlainBytes;
    private final HeapMeter meter;
    private final MeteredReadable readable;
    private String clientId = "";
    private byte[] clientIdBytes = new byte[0];

    /**
     * Creates a decoder that does not meter heap usage.
     *
     * @param maxPlainBytes the size limit of a request, excluding its records
     */
    public RequestDecoder(ApiCatalog catalog, int maxPlainBytes) {
        this(catalog, maxPlainBytes, HeapMeter.NONE);
    }

    /**
     * Creates a decoder that meters heap usage.
     *
     * @param meter is charged for the decoded requests; {@link #decode} propagates its exception
     */
    public RequestDecoder(ApiCatalog catalog, int maxPlainBytes, HeapMeter meter) {
        this.meter = meter;
        this.readable = new MeteredReadable(meter);
        this.catalog = catalog;
        this.maxPlainBytes = maxPlainBytes;
    }

    /**
     * Decodes one frame from the buffer's position to its limit, and modifies both.
     *
     * @throws InvalidRequestException if the frame is not a supported request; the connection should be closed
     */
    public DecodedRequest decode(ByteBuffer frame) throws InvalidRequestException {
        if (frame.remaining() < FIXED_HEADER_BYTES) {
            throw new InvalidRequestException("frame of " + frame.remaining() + " bytes has no request header");
        }
        short key = frame.getShort();
        short version = frame.getShort();
        int correlationId = frame.getInt();
        Optional<Api> found = catalog.api(key);
        if (found.isEmpty()) {
            throw new InvalidRequestException("unknown api key " + key + " (version " + version + ")");
        }
        Api api = found.get();
        try {
            readClientId(frame);
            meter.charge(clientIdBytes.length);
            if (!api.supports(version)) {
                return rejectVersion(api, version, correlationId);
            }
            if (api.requestHeaderVersion(version) >= 2) {
                skipTaggedFields(frame);
            }
            DuplicateKeys.checkRequest(api, version, frame);
            if (key == ApiKeys.PRODUCE.id && version < LegacyProduce.FIRST_DECODABLE_VERSION) {
                return LegacyProduce.reject(api, version, correlationId, clientId, frame, maxPlainBytes, meter);
            }
            boolean dataPath = key == ApiKeys.PRODUCE.id
                    || key == ApiKeys.FETCH.id
                    || key == ApiKeys.SHARE_FETCH.id
                    || key == ApiKeys.SHARE_ACKNOWLEDGE.id;
            readable.start(frame, maxPlainBytes, dataPath ? HeapMeter.PARTITION_BYTES : HeapMeter.ELEMENT_BYTES);
            ApiMessage body = api.newRequest();
            body.read(readable, version);
            if (body instanceof FetchRequestData fetch) {
                chargeFetchState(fetch);
            }
            return new DecodedRequest(api, version, correlationId, clientId, body, readable.viewed(), Optional.empty());
        } catch (HeapMeter.ExhaustedException e) {
            throw e;
        } catch (RuntimeException e) { // the generated classes throw various exceptions for malformed input
            String detail = e instanceof BufferUnderflowException ? "a length exceeds the frame" : e.toString();
            throw new InvalidRequestException("malformed " + api.name() + " version " + version + ": " + detail);
        }
    }

    private void chargeFetchState(FetchRequestData fetch) {
        long partitions = 0;
        for (int i = 0; i < fetch.topics().size(); i++) {
            partitions += fetch.topics().get(i).partitions().size();
        }
        meter.chargeHandlerState(partitions * HeapMeter.FETCH_STATE_BYTES);
    }

    private DecodedRequest rejectVersion(Api api, short version, int correlationId) throws InvalidRequestException {
        if (api.key() != ApiKeys.API_VERSIONS.id || version < 0) {
            throw new InvalidRequestException("unsupported version " + version + " of " + api);
        }
        return new DecodedRequest(
                api,
                (short) 0,
                correlationId,
                clientId,
                new ApiVersionsRequestData(),
                false,
                Optional.of(catalog.unsupportedApiVersionsResponse()));
    }

    /** Reads the client id, and allocates a string only if it differs from the previous request's. */
    private void readClientId(ByteBuffer frame) throws InvalidRequestException {
        short length = frame.getShort();
        if (length > frame.remaining()) {
            throw new InvalidRequestException("client id of " + length + " bytes exceeds the frame");
        }
        int size = Math.max(0, length);
        int position = frame.position();
        boolean same = size == clientIdBytes.length;
        for (int i = 0; same && i < size; i++) {
            same = frame.get(position + i) == clientIdBytes[i];
        }
        if (same) {
            frame.position(position + size);
        } else {
            byte[] bytes = new byte[size];
            frame.get(bytes);
            clientId = FrameReadable.string(bytes);
            clientIdBytes = bytes;
        }
    }

    private static void skipTaggedFields(ByteBuffer frame) {
        for (int fields = ByteUtils.readUnsignedVarint(frame); fields != 0; fields--) {
            ByteUtils.readUnsignedVarint(frame);
            int size = ByteUtils.readUnsignedVarint(frame);
            if (size < 0 || size > frame.remaining()) {
                throw new BufferUnderflowException();
            }
            frame.position(frame.position() + size);
        }
    }
}
