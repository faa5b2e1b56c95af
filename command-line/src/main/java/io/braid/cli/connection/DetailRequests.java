package io.braid.cli.connection;

import io.braid.broker.operations.KeyIndexState;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import io.braid.cli.console.Failure;
import io.braid.client.network.BrokerLink;
import io.braid.protocol.keys.KeyApis;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Requests the details that a listing shows in addition to metadata, such as offsets and lag. A failure leaves a detail
 * unknown and prints one warning, but never fails the listing. A broker that has timed out receives no more requests,
 * so it delays the listing only once. Requests may be sent on any thread; other methods belong to the command's thread.
 */
public final class DetailRequests implements AutoCloseable {

    public static final Duration TIMEOUT = Duration.ofSeconds(15);

    /** Stands for a broker id if any broker can serve the request. */
    public static final int ANY_BROKER = -1;

    private final Console console;
    private final PageClient pages; // null if the connection failed
    private final RuntimeException connectFailure;
    private List<Integer> brokers = List.of();
    private final Map<Integer, Throwable> timeouts = new ConcurrentHashMap<>();
    private final Set<List<Object>> reported = new HashSet<>();

    /** Connects with Braid's own client, because Kafka's admin client cannot limit the size of these responses. */
    public DetailRequests(Console console, ClientOptions options) {
        this.console = console;
        PageClient client = null;
        RuntimeException failure = null;
        try {
            client = new PageClient(options, TIMEOUT);
            brokers = client.brokers();
        } catch (CliException | KafkaException e) {
            failure = e;
        }
        pages = client;
        connectFailure = failure;
    }

    /** Sends a request without blocking, and retries retriable errors until {@link #TIMEOUT}. */
    public <T> CompletableFuture<T> send(int broker, String about, Function<BrokerLink, CompletableFuture<T>> query) {
        Throwable earlier = connectFailure == null ? timeouts.get(broker) : connectFailure;
        if (earlier != null) {
            return CompletableFuture.failedFuture(earlier);
        }
        return (broker == ANY_BROKER ? pages.send(about, query) : pages.send(broker, about, query))
                .whenComplete((response, failure) -> {
                    if (failure != null && Failure.root(failure) instanceof TimeoutException timeout) {
                        timeouts.put(broker, timeout);
                    }
                });
    }

    /** Requests the state of a topic's key index, which is unknown if the topic has none or a leader cannot report it. */
    public CompletableFuture<KeyIndexState> keyIndex(String topic) {
        return KeyIndexState.query(
                brokers,
                broker -> (request, version) -> send(
                        broker,
                        "the key index",
                        link -> link.versions().speaks(KeyApis.READ_KEYS)
                                ? new LinkSender(link, TIMEOUT).exchange(request, version)
                                : CompletableFuture.failedFuture(Errors.UNSUPPORTED_VERSION.exception())),
                topic);
    }

    /**
     * Waits for a response, and returns empty if the request has failed.
     *
     * @param consequence starts the warning, as in "some sizes are unknown"
     */
    public <T> Optional<T> await(CompletableFuture<T> response, String consequence) {
        try {
            return Optional.of(response.join());
        } catch (CompletionException e) {
            // A group that was deleted after it was listed needs no warning.
            Throwable cause = Failure.root(e);
            if (!(cause instanceof GroupIdNotFoundException) && reported.add(List.of(consequence, cause.getClass()))) {
                console.error(consequence + ": " + Failure.oneLine(cause));
            }
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        if (pages != null) {
            pages.close();
        }
    }
}
