package io.braid.quorum.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.quorum.QuorumController;
import io.braid.quorum.TestCertificates;
import io.braid.quorum.TestClusters;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("integration")
class RaftTlsTest {
    /** The connection preface of a gRPC client. */
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    Path directory;

    @Test
    void votersOfOneCaFormQuorumAndOtherPeersAreRejected() throws Exception {
        TlsFiles files = TestCertificates.create(directory, "controllers");
        try (TestQuorum quorum = new TestQuorum(directory, 3).withTls(files).startAll()) {
            TestClusters.createWithOneBroker(quorum.leader().node());
            for (QuorumController controller : quorum.all()) {
                TestQuorum.await(
                        "no image", () -> controller.node().image().broker(1).isPresent());
            }
            int raftPort = quorum.configured().get(0).raftPort();
            try (Socket stranger = withoutCertificate().getSocketFactory().createSocket("127.0.0.1", raftPort)) {
                stranger.setSoTimeout(5_000);
                assertThatThrownBy(() -> {
                            stranger.getOutputStream().write(PREFACE);
                            for (int read = 0; read < 1 << 20; read++) {
                                if (stranger.getInputStream().read() < 0) {
                                    throw new EOFException();
                                }
                            }
                        })
                        .as("a TLS alert or a closed connection, whichever comes first")
                        .isInstanceOf(IOException.class)
                        .isNotInstanceOf(SocketTimeoutException.class);
            }
            try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), raftPort)) {
                plain.setSoTimeout(5_000);
                plain.getOutputStream().write(PREFACE);
                int first = plain.getInputStream().read();
                assertThat(first).as("end of the stream, or a TLS alert").isIn(-1, 21);
            }
        }
    }

    /** Returns a client context that trusts every server and has no certificate. */
    private static SSLContext withoutCertificate() throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                null,
                new TrustManager[] {
                    new X509ExtendedTrustManager() {
                        @Override
                        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

                        @Override
                        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

                        @Override
                        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

                        @Override
                        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

                        @Override
                        public void checkClientTrusted(X509Certificate[] chain, String type) {}

                        @Override
                        public void checkServerTrusted(X509Certificate[] chain, String type) {}

                        @Override
                        public X509Certificate[] getAcceptedIssuers() {
                            return new X509Certificate[0];
                        }
                    }
                },
                null);
        return context;
    }
}
