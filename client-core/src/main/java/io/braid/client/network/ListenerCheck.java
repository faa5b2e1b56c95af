package io.braid.client.network;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedSaslMechanismException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Detects a mismatch between a client's security settings and a listener's. Brokers, including Kafka's, simply
 * disconnect a misconfigured client, which would then retry forever. The check uses separate connections and read-only
 * requests, and it blocks. Immutable.
 *
 * @param tls the client's TLS settings, or empty if it does not use TLS
 * @param mechanism the client's SASL mechanism, or empty if it does not use SASL
 */
public record ListenerCheck(Optional<Tls> tls, Optional<String> mechanism) {
    private static final short HANDSHAKE_VERSION = 1;
    private static final int MAX_RESPONSE_BYTES = 64 << 10;
    private static final int TLS_ALERT = 21;
    private static final int TLS_HANDSHAKE = 22;

    /**
     * The TLS settings of a client.
     *
     * @param context empty if the client does not use a JDK context, in which case the SASL check is skipped
     */
    public record Tls(Optional<SSLContext> context) {}

    static ListenerCheck of(Optional<SslContext> tls, Optional<SaslLogin> login) {
        return new ListenerCheck(
                tls.map(context -> new Tls(
                        context instanceof JdkSslContext ofJdk ? Optional.of(ofJdk.context()) : Optional.empty())),
                login.map(SaslLogin::mechanism));
    }

    /** A listener's response to a SaslHandshake request. */
    private record HandshakeResponse(Errors error, List<String> mechanisms) {
        boolean wantsLogin() {
            return error != Errors.ILLEGAL_SASL_STATE;
        }
    }

    /**
     * Probes a listener and describes any mismatch, including the address and the setting that would fix it.
     *
     * @param timeout applies to each of up to three connections and to each response
     * @return empty if the settings match or the listener cannot be probed
     */
    public Optional<AuthenticationException> mismatch(String host, int port, Duration timeout) {
        Listener listener = new Listener(host, port, Math.toIntExact(timeout.toMillis()));
        if (tls.isEmpty()) {
            Optional<HandshakeResponse> response = listener.handshake(Optional.empty(), mechanism);
            if (response.isEmpty() && listener.usesTls()) {
                return Optional.of(new SslAuthenticationException(
                        listener + " uses TLS, but this client does not: security.protocol must be "
                                + (mechanism.isPresent() ? "SASL_SSL" : "SSL or SASL_SSL")));
            }
            return response.flatMap(one -> login(listener, one));
        }
        if (!listener.usesTls()) {
            return listener.handshake(Optional.empty(), mechanism)
                    .map(response -> new SslAuthenticationException(
                            listener + " does not use TLS, but this client does: security.protocol must be "
                                    + (response.wantsLogin() ? "SASL_PLAINTEXT" : "PLAINTEXT")));
        }
        return tls.get()
                .context()
                .flatMap(context -> listener.handshake(Optional.of(context), mechanism))
                .flatMap(response -> login(listener, response));
    }

    private Optional<AuthenticationException> login(Listener listener, HandshakeResponse response) {
        String suffix = tls.isPresent() ? "SSL" : "PLAINTEXT";
        if (mechanism.isEmpty() && response.wantsLogin()) {
            return Optional.of(wantsLogin(listener.toString(), response.mechanisms(), tls.isPresent()));
        }
        if (mechanism.isPresent() && !response.wantsLogin()) {
            return Optional.of(new IllegalSaslStateException(
                    listener + " does not use SASL, but this client does: security.protocol must be " + suffix));
        }
        return response.error() == Errors.UNSUPPORTED_SASL_MECHANISM && mechanism.isPresent()
                ? Optional.of(new UnsupportedSaslMechanismException(listener + " does not support SASL mechanism "
                        + mechanism.get() + "; use one of " + response.mechanisms()))
                : Optional.empty();
    }

    /** Returns the error for a client without SASL settings. */
    static AuthenticationException wantsLogin(String address, List<String> mechanisms, boolean tls) {
        return new IllegalSaslStateException(address + " requires SASL authentication with one of " + mechanisms
                + ": security.protocol must be " + (tls ? "SASL_SSL" : "SASL_PLAINTEXT"));
    }

    /** The address to probe. Each probe opens a new connection. */
    private record Listener(String host, int port, int timeoutMs) {
        private Socket connect() throws IOException {
            return Sockets.connect(host, port, timeoutMs);
        }

        /** Returns whether the listener responds to a ClientHello with a TLS record, even an alert. */
        boolean usesTls() {
            try (Socket socket = connect()) {
                SSLEngine engine = SSLContext.getDefault().createSSLEngine(host, port);
                engine.setUseClientMode(true);
                ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
                engine.wrap(ByteBuffer.allocate(0), hello);
                socket.getOutputStream().write(hello.array(), 0, hello.position());
                int first = socket.getInputStream().read();
                return first == TLS_HANDSHAKE || first == TLS_ALERT;
            } catch (IOException | GeneralSecurityException e) {
                return false;
            }
        }

        /** Sends a SaslHandshake request. Returns empty if the listener does not respond in the Kafka protocol. */
        Optional<HandshakeResponse> handshake(Optional<SSLContext> context, Optional<String> mechanism) {
            try (Socket socket = connect()) {
                if (context.isEmpty()) {
                    return Optional.of(handshake(socket, mechanism.orElse("")));
                }
                try (SSLSocket secured =
                        (SSLSocket) context.get().getSocketFactory().createSocket(socket, host, port, true)) {
                    return Optional.of(handshake(secured, mechanism.orElse("")));
                }
            } catch (IOException e) {
                return Optional.empty();
            }
        }

        private static HandshakeResponse handshake(Socket socket, String mechanism) throws IOException {
            byte[] name = mechanism.getBytes(StandardCharsets.UTF_8);
            ByteBuffer request = ByteBuffer.allocate(16 + name.length);
            request.putInt(12 + name.length)
                    .putShort(ApiKeys.SASL_HANDSHAKE.id)
                    .putShort(HANDSHAKE_VERSION)
                    .putInt(0)
                    .putShort((short) -1); // no client id
            request.putShort((short) name.length).put(name);
            socket.getOutputStream().write(request.array());

            DataInputStream in = new DataInputStream(socket.getInputStream());
            int bytes = in.readInt();
            if (bytes < 0 || bytes > MAX_RESPONSE_BYTES || in.readInt() != 0) {
                throw new EOFException("the response is not in the Kafka protocol");
            }
            Errors error = Errors.forCode(in.readShort());
            List<String> mechanisms = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                mechanisms.add(in.readUTF());
            }
            return new HandshakeResponse(error, mechanisms);
        }

        @Override
        public String toString() {
            return host + ":" + port;
        }
    }
}
