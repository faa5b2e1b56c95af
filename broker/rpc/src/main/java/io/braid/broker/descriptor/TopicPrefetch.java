package io.braid.broker.descriptor;

import io.braid.image.ClusterImage;
import io.braid.protocol.network.ConnectionState;
import io.braid.protocol.network.RequestHandler;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a request's topics on a reader thread before its handler runs, unless they are in memory. The connection's later
 * requests and its close wait for their turn, so handlers see only a delayed client. Waiting requests remain in flight,
 * where the connection's limits and the request budgets bound them.
 *
 * <p>Thread-safe. Call each method on the event loop of the connection.
 */
public final class TopicPrefetch {
    private static final Logger LOG = LoggerFactory.getLogger(TopicPrefetch.class);

    private record Step(NamedTopics topics, Runnable action) {}

    private final Supplier<ClusterImage> images;
    private final Executor readers;

    public TopicPrefetch(Supplier<ClusterImage> images, Executor readers) {
        this.images = images;
        this.readers = readers;
    }

    /** Returns a handler that passes each request on once its topics are loaded. */
    public RequestHandler before(RequestHandler next) {
        return request -> {
            NamedTopics topics = images.get().hasTopicFiles() ? RequestTopics.of(request.body()) : NamedTopics.NONE;
            if (mayRunNow(request.connection(), topics)) {
                next.handle(request);
            } else {
                backlog(request.connection()).add(new Step(topics, request.confined(() -> next.handle(request))));
            }
        };
    }

    /** Runs an action on the event loop, after the connection's earlier requests and once the topics are loaded. */
    public void run(ConnectionState connection, NamedTopics topics, Runnable action) {
        if (mayRunNow(connection, topics)) {
            action.run();
        } else {
            backlog(connection).add(new Step(topics, action));
        }
    }

    private boolean mayRunNow(ConnectionState connection, NamedTopics topics) {
        Backlog backlog = connection.get(Backlog.class).orElse(null);
        return (backlog == null || backlog.steps.isEmpty()) && topics.areInMemory(images.get());
    }

    private Backlog backlog(ConnectionState connection) {
        return connection.get(Backlog.class).orElseGet(() -> {
            Backlog created = new Backlog(connection);
            connection.put(created);
            return created;
        });
    }

    /** The waiting steps of a connection, which occupy at most one reader. Owned by its event loop. */
    private final class Backlog {
        private final ConnectionState connection;

        /** Includes the running step, because its response can make the connection read the next request. */
        private final ArrayDeque<Step> steps = new ArrayDeque<>(4);

        Backlog(ConnectionState connection) {
            this.connection = connection;
        }

        void add(Step step) {
            steps.add(step);
            if (steps.size() == 1) {
                connection.deferClose();
                load();
            }
        }

        private void load() {
            List<Step> batch = List.copyOf(steps);
            try {
                readers.execute(() -> read(batch));
            } catch (RejectedExecutionException e) {
                resume(batch.size()); // The node is stopping.
            }
        }

        /** Runs on a reader thread. */
        private void read(List<Step> batch) {
            try {
                batch.forEach(step -> step.topics().load(images.get()));
            } catch (RuntimeException e) {
                LOG.debug(
                        "event=topic_prefetch_failed {}", connection, e); // The handler's own lookup fails the request.
            }
            try {
                connection.eventLoop().execute(() -> resume(batch.size()));
            } catch (RejectedExecutionException e) {
                LOG.debug("event loop has shut down {}", connection);
            }
        }

        /** Never loads a step twice, so that a request with more topics than the cache holds makes progress. */
        private void resume(int loaded) {
            for (int done = 0; !steps.isEmpty(); done++) {
                Step step = steps.element();
                if (done >= loaded && !step.topics().areInMemory(images.get())) {
                    load();
                    return;
                }
                try {
                    step.action().run();
                } catch (RuntimeException e) {
                    LOG.error("event=deferred_step_failed {}", connection, e);
                }
                steps.remove();
            }
            connection.allowClose();
        }
    }
}
