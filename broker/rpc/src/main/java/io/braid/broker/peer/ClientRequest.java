package io.braid.broker.peer;

import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import java.util.Optional;
import org.apache.kafka.common.protocol.ApiMessage;

/** What a client of another broker asks: who it is, and its request. */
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
     * @param metadataVersion by which it is sent here: a receiver that is behind waits for it
     * @param version of {@code request}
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

    /** Of the metadata that the sender knows. */
    public long metadataVersion() {
        return metadataVersion;
    }

    /** Key of the client's API. */
    public short key() {
        return key;
    }

    /** Version of the client's request. */
    public short version() {
        return version;
    }

    /** Records in it are views of what was received. */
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
