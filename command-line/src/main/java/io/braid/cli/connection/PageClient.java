package io.braid.cli.connection;

import io.braid.broker.handler.PageCollector.Page;
import io.braid.broker.operations.Listings;
import io.braid.broker.operations.RequestSender;
import io.braid.cli.console.CliException;
import io.braid.client.BrokerRequests;
import io.braid.client.ClusterClient;
import io.braid.client.Coordinator;
import io.braid.client.network.BrokerLink;
import io.braid.client.routing.BrokerNode;
import io.braid.client.routing.RoutingTable;
import io.braid.client.routing.TopicRoute;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Requests pages from brokers with Braid's own client. Confined to one thread. Methods block unless they return a future, retry retriable errors,
 * and throw the cause of a failed request.
 */
public final class PageClient implements AutoCloseable {

    private static final Duration LIST_TIMEOUT = Duration.ofSeconds(60);

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

    private final ClusterClient cluster;
    private final Duration timeout;
    private String watchedTopic = "";

    /**
     * Connects to the cluster.
     *
     * @param timeout how long to wait for a response, including retries
     */
    public PageClient(ClientOptions options, Duration timeout) {
        this.timeout = timeout;
        cluster = ClusterClient.open(options.config(timeout).build());
    }

    public <T> T request(String about, Function<BrokerLink, CompletableFuture<T>> query) {
        return KafkaFutures.await(send(about, query));
    }

    /** Sends a request to any broker without blocking. */
    <T> CompletableFuture<T> send(String about, Function<BrokerLink, CompletableFuture<T>> query) {
        return cluster.ask(about, query);
    }

    /** Sends a request to one broker without blocking. Fails early if that broker does not accept a connection. */
    public <T> CompletableFuture<T> send(int broker, String about, Function<BrokerLink, CompletableFuture<T>> query) {
        return cluster.askBroker(broker, about, link -> CompletableFuture.completedFuture(true))
                .completeOnTimeout(false, CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .thenCompose(connected -> connected
                        ? cluster.askBroker(broker, about, query)
                        : CompletableFuture.failedFuture(new TimeoutException("broker " + broker + " is unreachable")));
    }

    /** Returns the leader of each partition of an existing topic, or a negative number, and requests newer metadata. Stops watching the previous topic. */
    public IntUnaryOperator leaders(String topic) {
        if (!watchedTopic.equals(topic)) { // Otherwise the watch would grow with each topic of a long list.
            cluster.release(watchedTopic);
            watchedTopic = topic;
        }
        TopicRoute route = KafkaFutures.await(cluster.use(topic).orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS));
        RoutingTable table = cluster.routing();
        cluster.refresh();
        return partition -> partition < route.partitionCount() ? table.leader(route, partition) : -1;
    }

    public OptionalInt countPartitions(String topic) {
        return KafkaFutures.await(cluster.countPartitions(topic));
    }

    /** Returns the ids of all live brokers. */
    public List<Integer> brokers() {
        return request("the list of brokers", link -> BrokerRequests.all(link, timeout));
    }

    /** Returns whether every broker supports the given paged API. Kafka brokers do not. */
    public boolean supports(short api) {
        return brokers().stream()
                .allMatch(broker -> KafkaFutures.await(cluster.askBroker(
                        broker,
                        "its API versions",
                        link -> CompletableFuture.completedFuture(
                                link.versions().speaks(api)))));
    }

    /**
     * Runs a paged listing if possible.
     *
     * @return false if the options require the Kafka client library, or if a broker does not support the paged API
     */
    public static boolean list(ClientOptions options, short api, Consumer<PageClient> listing) {
        if (options.hasProperties()) {
            return false;
        }
        try (PageClient pages = new PageClient(options, LIST_TIMEOUT)) {
            boolean offered = pages.supports(api);
            if (offered) {
                listing.accept(pages);
            }
            return offered;
        }
    }

    /** Returns a sender to any broker. {@code about} names the requested data in a timeout's message. */
    public RequestSender anyBroker(String about) {
        return (request, version) -> send(about, link -> new LinkSender(link, timeout).exchange(request, version));
    }

    /** Returns a sender of page requests to one broker. */
    public RequestSender broker(int id) {
        return (request, version) ->
                cluster.askBroker(id, "a page", link -> new LinkSender(link, timeout).exchange(request, version));
    }

    public CompletableFuture<BrokerNode> coordinatorOf(String group) {
        return send(
                "the coordinator of group " + group,
                link -> BrokerRequests.coordinator(link, Coordinator.Kind.GROUP, group, timeout));
    }

    /** Merges the lists of all brokers, and fails at the end if one was partial. {@code pages} requests the page after a cursor. */
    public <T> void merge(
            BiFunction<Listings, String, CompletableFuture<Page<T>>> pages, Comparator<T> order, Consumer<T> each) {
        List<Function<String, Page<T>>> sources = new ArrayList<>();
        AtomicBoolean partial = new AtomicBoolean();
        brokers()
                .forEach(id -> sources.add(after -> {
                    Page<T> page = KafkaFutures.await(pages.apply(new Listings(broker(id)), after));
                    partial.compareAndSet(false, page.partial());
                    return page;
                }));
        MergedPages.forEach(sources, order, each);
        if (partial.get()) {
            throw CliException.failed("the list is incomplete, because " + Page.UNAVAILABLE);
        }
    }

    @Override
    public void close() {
        cluster.close();
    }
}
