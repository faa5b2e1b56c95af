package io.braid.broker.node;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * A connection that sends requests unmodified, for requests that real clients do not send and responses that they do
 * not expose.
 */
public final class RawConnection implements AutoCloseable {
    private final Socket socket;

    public RawConnection(TestNode node) throws IOException {
        this(node.port());
    }

    public RawConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
    }

    /** Connects from another loopback address, such as 127.0.0.2. */
    public RawConnection(TestNode node, String from) throws IOException {
        this(node.port(), from);
    }

    public RawConnection(int port, String from) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port, InetAddress.getByName(from), 0);
        socket.setSoTimeout(60_000);
    }

    @SuppressWarnings("TypeParameterUnusedInFormals") // the test names the class that it expects
    public <R extends ApiMessage> R call(ApiKeys api, int version, ApiMessage request) throws IOException {
        send(api, version, request);
        return receive(api, version);
    }

    public void send(ApiKeys api, int version, ApiMessage request) throws IOException {
        send(api, version, "test", request);
    }

    public void send(ApiKeys api, int version, String clientId, ApiMessage request) throws IOException {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(api.id)
                .setRequestApiVersion((short) version)
                .setClientId(clientId);
        ByteBuffer head = MessageUtil.toByteBufferAccessor(header, api.requestHeaderVersion((short) version))
                .buffer();
        ByteBuffer body =
                MessageUtil.toByteBufferAccessor(request, (short) version).buffer();
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        ByteBuffer frame = ByteBuffer.allocate(4 + head.remaining() + body.remaining());
        frame.putInt(head.remaining() + body.remaining()).put(head).put(body);
        out.write(frame.array());
        out.flush();
    }

    /** Reads the next response, which must be for this API and version. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <R extends ApiMessage> R receive(ApiKeys api, int version) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        ByteBufferAccessor bytes = new ByteBufferAccessor(ByteBuffer.wrap(frame));
        new ResponseHeaderData().read(bytes, api.responseHeaderVersion((short) version));
        ApiMessage response = api.messageType.newResponse();
        response.read(bytes, (short) version);
        return (R) response;
    }

    /** Sends a bare SASL token, without a request header, and returns the node's token. */
    public byte[] login(byte[] message) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.write(ByteBuffer.allocate(4 + message.length)
                .putInt(message.length)
                .put(message)
                .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return response;
    }

    /** Sends an ApiVersions request and returns whether the node closes the connection instead of responding. */
    public boolean isClosedByPeer() {
        try {
            call(ApiKeys.API_VERSIONS, 0, new ApiVersionsRequestData());
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
