package io.braid.broker.node.limit;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.node.RawConnection;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/**
 * Sends requests that real clients would not, and reads responses only on demand. Unlike {@link RawConnection}, it can send
 * arbitrary bytes and vendor requests, and can return a response without decoding it.
 */
final class FrameClient implements AutoCloseable {
    private final Socket socket;

    FrameClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
    }

    FrameClient logIn(String user) throws IOException {
        call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        byte[] credentials = ("\0" + user + "\0secret").getBytes(StandardCharsets.UTF_8);
        SaslAuthenticateResponseData response = call(new SaslAuthenticateRequestData().setAuthBytes(credentials), 1);
        assertThat(response.errorCode()).isZero();
        return this;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the test names the class that it expects
    <R extends ApiMessage> R call(ApiMessage request, int version) throws IOException {
        send(request, version);
        ApiKeys api = ApiKeys.forId(request.apiKey());
        return (R) receive(api.messageType.newResponse(), version, api.responseHeaderVersion((short) version) >= 1);
    }

    void send(ApiMessage request, int version) throws IOException {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        send(api.id, version, api.requestHeaderVersion((short) version) >= 2, encode(request, version));
    }

    void send(short key, int version, boolean flexible, ByteBuffer body) throws IOException {
        int bytes = (flexible ? 11 : 10) + body.remaining();
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes);
        frame.putInt(bytes).putShort(key).putShort((short) version); // the rest of the header is zero
        frame.position(frame.capacity() - body.remaining()).put(body);
        write(frame.array());
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    static ByteBuffer encode(ApiMessage message, int version) {
        return MessageUtil.toByteBufferAccessor(message, (short) version).buffer();
    }

    <R extends ApiMessage> R receive(R response, int version, boolean flexible) throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(receiveFrame()).position(flexible ? 5 : 4);
        response.read(new ByteBufferAccessor(frame), (short) version);
        return response;
    }

    byte[] receiveFrame() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        return frame;
    }

    boolean hasInput() {
        try {
            return socket.getInputStream().available() > 0;
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
