package io.braid.perf.devices;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.perf.nodes.TlsFiles;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class DevicesTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final List<AtomicInteger> requests = new CopyOnWriteArrayList<>();
    private volatile Errors error = Errors.NONE;
    private volatile boolean disconnect;

    @Test
    void connectionsTakeTurns() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, LOOPBACK);
                Devices devices = connect(server, Optional.empty())) {
            assertThat(devices.send(30, 10_000).count()).isEqualTo(30);
            assertThat(requests).extracting(AtomicInteger::get).containsExactly(11, 11, 11);
        }
    }

    @Test
    void responsesMaySpanTlsRecords(@TempDir Path directory) throws Exception {
        TlsFiles files = TlsFiles.generate(directory);
        char[] password = files.nodeSettings().get("ssl.keystore.password").toCharArray();
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(KeyStore.getInstance(files.keys().toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        SslContext client = SslContextBuilder.forClient()
                .trustManager(files.certificate().toFile())
                .build();
        try (ServerSocket server = context.getServerSocketFactory().createServerSocket(0, 10, LOOPBACK);
                Devices devices = connect(server, Optional.of(client))) {
            assertThat(devices.send(30, 10_000).count()).isEqualTo(30);
        }
    }

    @Test
    void rejectedRecordFailsTheRun() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, LOOPBACK);
                Devices devices = connect(server, Optional.empty())) {
            error = Errors.NOT_ENOUGH_REPLICAS;
            assertThatThrownBy(() -> devices.send(3, 100)).hasMessage(error.message());
        }
    }

    @Test
    void lostConnectionFailsTheRun() throws Exception {
        try (ServerSocket server = new ServerSocket(0, 10, LOOPBACK);
                Devices devices = connect(server, Optional.empty())) {
            disconnect = true;
            assertThatThrownBy(() -> devices.send(3, 100)).hasMessage("the broker closed a connection");
        }
    }

    private Devices connect(ServerSocket server, Optional<SslContext> tls) throws Exception {
        for (int i = 0; i < 3; i++) {
            new Thread(() -> serve(server)).start();
        }
        InetSocketAddress address = new InetSocketAddress(LOOPBACK, server.getLocalPort());
        Devices devices =
                new Devices(List.of(new Devices.Target(address, DeviceRequests.produce("t", 0, new byte[20]))), tls);
        devices.growTo(3);
        return devices;
    }

    /** Serves one connection, and writes its responses one byte at a time. */
    private void serve(ServerSocket server) {
        AtomicInteger count = new AtomicInteger();
        requests.add(count);
        try (Socket socket = server.accept()) {
            socket.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(socket.getInputStream());
            while (in.readNBytes(in.readInt()).length > 0 && !disconnect) {
                count.incrementAndGet();
                for (byte next : response()) {
                    socket.getOutputStream().write(next);
                }
            }
        } catch (IOException e) {
            // The test has closed the connection.
        }
    }

    private byte[] response() {
        ProduceResponseData response = new ProduceResponseData();
        PartitionProduceResponse partition = new PartitionProduceResponse().setErrorCode(error.code());
        response.responses().add(new TopicProduceResponse().setName("t").setPartitionResponses(List.of(partition)));
        ByteBuffer body = RequestUtils.serialize(new ResponseHeaderData(), (short) 1, response, (short) 12);
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }
}
