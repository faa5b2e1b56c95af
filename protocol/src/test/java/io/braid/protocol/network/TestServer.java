package io.braid.protocol.network;

import io.braid.protocol.Api;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.Frames;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;

/** A server on a free port that uses a test's handler and counts its events. */
final class TestServer implements AutoCloseable, NetworkListener {
    final MultiThreadIoEventLoopGroup group = new MultiThreadIoEventLoopGroup(2, NioIoHandler.newFactory());
    final List<String> violations = new CopyOnWriteArrayList<>();
    final AtomicInteger opened = new AtomicInteger();
    final AtomicInteger closed = new AtomicInteger();
    final AtomicInteger received = new AtomicInteger();
    final AtomicInteger completed = new AtomicInteger();
    final AtomicInteger pauses = new AtomicInteger();
    final AtomicInteger rejected = new AtomicInteger();
    final ServerConfig config;
    final ProtocolServer server;

    TestServer(RequestHandler handler) throws IOException {
        this(defaultConfig(), Frames.everything(), handler);
    }

    TestServer(ServerConfig config, ApiCatalog catalog, RequestHandler handler) throws IOException {
        this.config = config;
        this.server = ProtocolServer.bind(config, catalog, group, handler, this);
    }

    /** Returns new settings, so that a request that one test never completes is not charged to another test. */
    static ServerConfig defaultConfig() {
        return ServerConfig.of("TEST", "127.0.0.1", 0);
    }

    RawClient connect() throws IOException {
        return new RawClient(server.localAddress());
    }

    static void await(String description, BooleanSupplier condition) {
        Awaitility.await(description)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(60))
                .until(condition::getAsBoolean);
    }

    @Override
    public void connectionOpened(ConnectionState connection) {
        opened.incrementAndGet();
    }

    @Override
    public void connectionClosed(ConnectionState connection) {
        closed.incrementAndGet();
    }

    @Override
    public void connectionRejected(String listener) {
        rejected.incrementAndGet();
    }

    @Override
    public void requestReceived(ConnectionState connection, Api api, short version, int sizeBytes) {
        received.incrementAndGet();
    }

    @Override
    public void requestCompleted(
            ConnectionState connection, Api api, short version, long responseBytes, long handlerNs, long totalNs) {
        completed.incrementAndGet();
    }

    @Override
    public void protocolViolation(ConnectionState connection, String reason) {
        violations.add(reason);
    }

    @Override
    public void readingPaused(ConnectionState connection, boolean paused) {
        pauses.addAndGet(paused ? 1 : 0);
    }

    @Override
    public void close() {
        server.close();
        group.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
