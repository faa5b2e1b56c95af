package io.braid.broker.http.api;

import io.braid.broker.gateway.Gateway;
import io.braid.broker.http.Answer;
import io.braid.broker.http.EventStream;
import io.braid.broker.http.Exchange;
import io.braid.broker.http.HttpService;
import io.braid.broker.http.Request;
import io.braid.broker.security.Identity;
import io.braid.protocol.network.InFlightBytes;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers what is below {@code /v1}. Thread-safe. */
public final class HttpApi implements HttpService, AutoCloseable {
    /** Requests that are worked on at a time; further ones are sent away. */
    static final int MAX_REQUESTS = 64;

    /** Readers who follow records. */
    static final int MAX_STREAMS = 100;

    private static final int MAX_SECONDS = 45;
    private static final int LARGE_BYTES = 64 << 10;
    /** Of large answers that clients have yet to take. */
    private static final long MAX_UNSENT_BYTES = 32 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);

    private final Router router;
    private final Gateway gateway;
    private final ExecutorService threads;
    private final SiteCheck sites;
    private final HttpLogin login;
    private final AtomicInteger requests = new AtomicInteger();
    private final InFlightBytes unsent = new InFlightBytes(MAX_UNSENT_BYTES);
    private final Set<EventStream> streams = ConcurrentHashMap.newKeySet();

    /**
     * Owns nothing until it is closed.
     *
     * @param threads work on requests; bounded by the number of these, and shut down by {@link #close}
     * @param names hosts under which the node is known
     */
    public HttpApi(Router router, Gateway gateway, ExecutorService threads, Collection<String> names, HttpLogin login) {
        this.router = router;
        this.gateway = gateway;
        this.threads = threads;
        this.sites = new SiteCheck(names);
        this.login = login;
    }

    @Override
    public void handle(Exchange exchange) {
        try {
            sites.check(exchange.request());
        } catch (Refusal e) {
            exchange.answer(e.answer());
            return;
        }
        var unused = login.who(exchange.request()).whenComplete((identity, failure) -> {
            if (failure == null) {
                serve(exchange, identity);
            } else {
                exchange.answer(answerTo(failure));
            }
        });
    }

    private void serve(Exchange exchange, Identity identity) {
        if (requests.incrementAndGet() > MAX_REQUESTS) {
            requests.decrementAndGet();
            exchange.answer(Refusal.of(Errors.BROKER_NOT_AVAILABLE, "more than " + MAX_REQUESTS + " requests at once")
                    .answer());
            return;
        }
        Client client = new Client(gateway, threads, exchange.request().peer(), identity.principal());
        var unused = begin(exchange.request(), client)
                .orTimeout(MAX_SECONDS, TimeUnit.SECONDS)
                .exceptionally(HttpApi::answerTo)
                .thenAccept(answer -> finish(exchange, client, identity, answer));
    }

    private CompletableFuture<Answer> begin(Request request, Client client) {
        try {
            return CompletableFuture.completedFuture(request)
                    .thenComposeAsync(allowed -> route(allowed, client), threads);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Refusal.of(Errors.BROKER_NOT_AVAILABLE, "the node stops"));
        }
    }

    private CompletableFuture<Answer> route(Request request, Client client) {
        Router.Match match = router.find(request.method(), request.path());
        Query query = Query.parse(request.query(), match.route().parameters());
        return match.route().handler().handle(new Call(request, match.path(), query, client));
    }

    private void finish(Exchange exchange, Client client, Identity identity, Answer answer) {
        if (answer.events().isPresent()) {
            exchange.answer(follow(client, identity, answer.events().get()), requests::decrementAndGet);
            return;
        }
        client.close();
        int pauseMs = client.takePauseMs();
        if (pauseMs == 0) {
            send(exchange, answer);
        } else { // Kafka's clients wait by themselves; others are made to
            var unused = exchange.request()
                    .peer()
                    .loop()
                    .schedule(() -> send(exchange, answer), pauseMs, TimeUnit.MILLISECONDS);
        }
    }

    /** The request counts, and a large answer too, until the client has taken it. */
    private void send(Exchange exchange, Answer answer) {
        int bytes = answer.bodyBytes() > LARGE_BYTES ? answer.bodyBytes() : 0;
        if (bytes > 0 && !unsent.tryHold(bytes)) {
            exchange.answer(
                    Refusal.of(Errors.BROKER_NOT_AVAILABLE, "too many large answers at once")
                            .answer(),
                    requests::decrementAndGet);
            return;
        }
        exchange.answer(answer, () -> {
            requests.decrementAndGet();
            unsent.letGo(bytes);
        });
    }

    /** Events have their client for as long as they go on. */
    private Answer follow(Client client, Identity identity, Consumer<EventStream> source) {
        if (streams.size() >= MAX_STREAMS) {
            client.close();
            return Refusal.of(Errors.BROKER_NOT_AVAILABLE, "more than " + MAX_STREAMS + " readers follow this node")
                    .answer();
        }
        return Answer.events(stream -> {
            streams.add(stream);
            stream.sendOnlyWhile(identity.valid());
            stream.onClose(() -> {
                streams.remove(stream);
                client.close();
            });
            source.accept(stream);
        });
    }

    private static Answer answerTo(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof Refusal refusal) {
            return refusal.answer();
        }
        if (cause instanceof TimeoutException) {
            return Refusal.of(Errors.REQUEST_TIMED_OUT, "not done within " + MAX_SECONDS + " s")
                    .answer();
        }
        if (cause instanceof RejectedExecutionException) {
            return Refusal.of(Errors.BROKER_NOT_AVAILABLE, "too many requests, or the node stops")
                    .answer();
        }
        if (cause instanceof ApiException) {
            return Refusal.of(Errors.forException(cause), cause.getMessage()).answer();
        }
        LOG.error("event=http_request_failed", cause);
        return new Refusal(
                        HttpResponseStatus.INTERNAL_SERVER_ERROR,
                        Errors.UNKNOWN_SERVER_ERROR.name(),
                        "a fault of the broker, which its log describes")
                .answer();
    }

    @Override
    public void close() {
        streams.forEach(EventStream::end);
        threads.shutdown();
    }
}
