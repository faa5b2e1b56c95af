package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.message.ByteWriter;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.utils.Utils;

/** A blocking connection that sends arbitrary bytes in Kafka's framing. Owned by the fuzzing thread. */
final class KafkaConnection implements AutoCloseable {
    /** Larger responses are discarded unchecked, because decoding them would dominate the run. */
    private static final int MAX_CHECKED_BYTES = 4 << 20;

    private static final byte[] CLIENT_ID = "fuzzer".getBytes(UTF_8);

    private final Socket socket;
    private final DataInputStream in;

    KafkaConnection(int port) throws IOException {
        socket = FuzzedNode.connect(port);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    }

    static byte[] header(short key, short version, byte[] clientId) {
        ByteWriter out = new ByteWriter();
        out.writeInt16(key);
        out.writeInt16(version);
        out.writeInt32(0);
        out.writeInt16((short) clientId.length);
        out.writeRaw(clientId);
        if (!ApiKeys.hasId(key) || ApiKeys.forId(key).requestHeaderVersion(version) >= 2) {
            out.writeNoTaggedFields();
        }
        return out.toByteArray();
    }

    void send(short key, short version, byte[] body) throws IOException {
        sendFrame(header(key, version, CLIENT_ID), body);
    }

    void sendFrame(byte[] header, byte[] body) throws IOException {
        int length = header.length + body.length;
        sendRaw(ByteBuffer.allocate(Integer.BYTES + length)
                .putInt(length)
                .put(header)
                .put(body)
                .array());
    }

    void sendRaw(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    /** Returns the next frame, or nothing if it is too large to check. */
    Optional<ByteBuffer> receiveFrame(Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        int length = in.readInt();
        socket.setSoTimeout((int) FuzzedNode.TIMEOUT.toMillis());
        if (length > MAX_CHECKED_BYTES) {
            in.skipNBytes(length);
            return Optional.empty();
        }
        byte[] frame = new byte[length];
        in.readFully(frame);
        return Optional.of(ByteBuffer.wrap(frame));
    }

    /** Returns the body of the next response, or nothing if it is too large to check. */
    Optional<ByteBuffer> receive(short key, short version, Duration timeout) throws IOException {
        boolean flexible = !ApiKeys.hasId(key) || ApiKeys.forId(key).responseHeaderVersion(version) >= 1;
        return receiveFrame(timeout).map(frame -> frame.position(Integer.BYTES + (flexible ? 1 : 0)));
    }

    /** Sends a well-formed request and reads the response into {@code response}. */
    <T extends ApiMessage> T call(ApiMessage request, int version, T response) throws IOException {
        send(
                request.apiKey(),
                (short) version,
                Utils.toArray(MessageUtil.toByteBufferAccessor(request, (short) version)
                        .buffer()));
        response.read(
                new ByteBufferAccessor(receive(request.apiKey(), (short) version, FuzzedNode.TIMEOUT)
                        .orElseThrow()),
                (short) version);
        return response;
    }

    void authenticate(User user) throws IOException {
        call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1, new SaslHandshakeResponseData());
        var response = call(
                new SaslAuthenticateRequestData().setAuthBytes(user.plainMessage()),
                1,
                new SaslAuthenticateResponseData());
        if (response.errorCode() != 0) {
            throw new IOException(user + " cannot authenticate: " + response.errorMessage());
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
