package io.braid.broker.mirror.operate;

import io.braid.broker.handler.Futures;
import io.braid.broker.mirror.source.SourceConnector;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.protocol.ApiCatalog;
import io.braid.protocol.network.LargeFrames;
import io.braid.protocol.runtime.NodeRuntime;
import io.netty.channel.EventLoopGroup;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Logs in to a source and reads its cluster id, so that wrong addresses or credentials fail the operator's request. Each
 * probe has its own thread, because resolving a host name blocks.
 */
final class SourceProbe {
    /** The most probes that run concurrently on a broker. */
    static final int MAX_RUNNING = 4;

    private static final long LARGE_RESPONSE_BYTES = 8 << 20;

    private final Semaphore running = new Semaphore(MAX_RUNNING);

    /** Returns the source's cluster id, or fails with a message for the operator. */
    CompletableFuture<String> clusterId(NodeRuntime runtime, String link, SourceSettings settings) {
        if (!running.tryAcquire()) {
            return CompletableFuture.failedFuture(new IllegalStateException(
                    "this broker is already connecting to " + MAX_RUNNING + " sources; try again in a few seconds"));
        }
        EventLoopGroup group = runtime.eventLoops("braid-mirror-probe", 1);
        CompletableFuture<SourceConnector> connector = CompletableFuture.supplyAsync(
                () -> new SourceConnector(runtime, link, settings, group.next(), new LargeFrames(LARGE_RESPONSE_BYTES)),
                group.next());
        return runtime.orTimeout(connector.thenCompose(SourceProbe::askAll), AlterMirrorRequest.SOURCE_TIMEOUT)
                .handle((id, failure) -> {
                    var unused = connector.thenAcceptAsync(SourceConnector::close, group.next());
                    var unusedShutdown = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
                    if (failure == null) {
                        running.release();
                    } else {
                        // The thread may still be resolving a name.
                        group.terminationFuture().addListener(terminated -> running.release());
                        String reason = failure instanceof TimeoutException
                                ? "no response within " + AlterMirrorRequest.SOURCE_TIMEOUT.toSeconds() + " s"
                                : SourceConnector.describe(failure);
                        throw new IllegalStateException("the broker cannot use the source " + settings + ": " + reason
                                + "; check the address and the client settings, and that brokers can reach the source");
                    }
                    return id;
                });
    }

    /** Asks all bootstrap servers concurrently, so that an unreachable one does not use up the timeout. */
    private static CompletableFuture<String> askAll(SourceConnector connector) {
        CompletableFuture<String> first = new CompletableFuture<>();
        List<CompletableFuture<Boolean>> attempts = connector.settings().bootstrap().stream()
                .limit(16)
                .map(address -> ask(connector, address).thenApply(first::complete))
                .toList();
        var unused = Futures.all(attempts).exceptionally(failure -> List.of(first.completeExceptionally(failure)));
        return first;
    }

    private static CompletableFuture<String> ask(SourceConnector connector, InetSocketAddress address) {
        ApiCatalog catalog = SourceConnector.catalog().kafka(ApiKeys.METADATA).build();
        MetadataRequestData noTopics = new MetadataRequestData().setTopics(List.of());
        return connector
                .connect(address.getHostString(), address.getPort(), catalog)
                .thenCompose(connection -> connection.send(noTopics).whenComplete((any, failure) -> connection.close()))
                .thenApply(response -> {
                    String id = ((MetadataResponseData) response).clusterId();
                    if (id == null || !id.matches("\\p{Print}{1,255}")) {
                        throw new IllegalStateException("it reports no valid cluster id");
                    }
                    return id;
                });
    }
}
