package io.braid.broker.mirror.standby;

import io.braid.broker.feed.TopicChangesRequest;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.SourceCalls;
import io.braid.image.MirrorLink;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The sync thread's connections to a Braid source, with the event loop that owns them. Methods block. */
final class FeedSession implements AutoCloseable {
    private static final long LARGE_RESPONSE_BYTES = 32 << 20;

    private final EventLoopGroup group;
    private final SourceConnector connector;
    private final FeedBrokers brokers;
    private final List<String> prefixes;

    private FeedSession(NodeRuntime runtime, MirrorLink link, SourceSettings settings, EventLoopGroup group) {
        this.group = group;
        this.connector = new SourceConnector(
                runtime, link.name(), settings, group.next(), new LargeFrames(LARGE_RESPONSE_BYTES));
        this.brokers = new FeedBrokers(connector, link.source().clusterId());
        this.prefixes = link.prefixes();
    }

    /**
     * Returns a session, or empty if the link cannot use the source's feeds.
     *
     * @param onSchemasDenied runs if a missing permission hides the source's schema registry
     */
    static Optional<FeedSession> open(
            NodeRuntime runtime, MirrorLink link, SourceSettings settings, Runnable onSchemasDenied) {
        EventLoopGroup group = runtime.eventLoops("braid-mirror-feed-" + link.name(), 1);
        FeedSession session = null;
        boolean offered = false;
        try {
            FeedSession opened = new FeedSession(runtime, link, settings, group);
            session = opened;
            offered = opened.call("open the change feed", () -> opened.brokers.offers(opened::probe));
            if (opened.brokers.deniesSchemas()) {
                onSchemasDenied.run();
            }
            return offered ? Optional.of(opened) : Optional.empty();
        } finally {
            if (session == null) {
                stop(group);
            } else if (!offered) {
                session.close();
            }
        }
    }

    /** Returns a request whose response has a broker's view and no topics. */
    TopicChangesRequest probe(int broker) {
        return new TopicChangesRequest(broker, prefixes, Long.MAX_VALUE, "");
    }

    /** Returns the connections, which only the steps of {@link #call} may use. */
    FeedBrokers brokers() {
        return brokers;
    }

    NodeRuntime runtime() {
        return connector.runtime();
    }

    EventLoop loop() {
        return connector.loop();
    }

    List<String> prefixes() {
        return prefixes;
    }

    /**
     * Starts a step on the event loop, and waits for its result.
     *
     * @param action the purpose of the step, for the message of a {@link io.braid.broker.mirror.sync.SyncException}
     */
    <T> T call(String action, Supplier<CompletableFuture<T>> step) {
        return SourceCalls.await(
                action, CompletableFuture.completedFuture(step).thenComposeAsync(Supplier::get, loop()));
    }

    @Override
    public void close() {
        loop().execute(brokers::close);
        stop(group);
        connector.close();
    }

    private static void stop(EventLoopGroup group) {
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
