package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** A request that a gateway forwards for one of its clients, together with the client's identity. */
public final class ClientRequest extends EnclosingMessage {
    private RemoteClient client = RemoteClient.NONE;
    private long metadataVersion;
    private short key;
    private short version;
    private ApiMessage request;

    public ClientRequest() {
        super(ReplicationApis.CLIENT_REQUEST);
    }

    /**
     * Creates the message.
     *
     * @param metadataVersion the version of the image by which the gateway routed the request; a receiver with an
     *     older image waits for it
     * @param version the API version of {@code request}
     */
    public ClientRequest(RemoteClient client, long metadataVersion, short version, ApiMessage request) {
        this();
        this.client = client;
        this.metadataVersion = metadataVersion;
        this.key = request.apiKey();
        this.version = version;
        this.request = request;
    }

    public RemoteClient client() {
        return client;
    }

    /** Returns the version of the sender's metadata image. */
    public long metadataVersion() {
        return metadataVersion;
    }

    /** Returns the API key of the client's request. */
    public short key() {
        return key;
    }

    /** Returns the API version of the client's request. */
    public short version() {
        return version;
    }

    /** Returns the client's request. Its records reference the received buffer. */
    public ApiMessage request() {
        return request;
    }

    @Override
    Optional<ApiMessage> enclosed() {
        return Optional.of(request);
    }

    @Override
    short enclosedVersion() {
        return version;
    }

    @Override
    Optional<ApiMessage> begin() {
        request = newRequest(key, version);
        return enclosed();
    }

    @Override
    protected void encode(ByteWriter out) {
        client.write(out);
        out.writeVarlong(metadataVersion);
        out.writeInt16(key);
        out.writeInt16(version);
    }

    @Override
    protected void decode(ByteReader in) {
        client = RemoteClient.read(in);
        metadataVersion = in.readVarlong();
        key = in.readInt16();
        version = in.readInt16();
    }
}
