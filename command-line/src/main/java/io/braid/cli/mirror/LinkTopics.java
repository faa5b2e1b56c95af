package io.braid.cli.mirror;

import io.braid.broker.link.MirrorStatus;
import io.braid.broker.operator.MirrorTopicsRequest;
import io.braid.broker.operator.MirrorTopicsResponse;
import io.braid.broker.operator.MirrorTopicsResponse.Topic;
import io.braid.cli.catalog.TopicCatalog;
import io.braid.cli.catalog.TopicCatalog.Listing;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.mirror.verify.Difference;
import io.braid.cli.mirror.verify.Difference.Kind;
import io.braid.cli.mirror.verify.Totals;
import io.braid.cli.mirror.verify.Verification;
import io.braid.cli.operator.OperatorClient;
import io.braid.image.config.TopicScope;
import io.braid.image.link.MirrorState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;

/**
 * Feeds a verification with the topics of a link. It merges the source's list with the link's, both in name order, so
 * that a topic which either side hides is still reported. Single use, on one thread.
 */
final class LinkTopics {

    private static final long POLL_MS = 200;

    private final OperatorClient client;
    private final MirrorStatus link;
    private final TopicScope scope;
    private final Verification verification;
    private final Verification.Listener listener;
    private final Deque<Topic> copies = new ArrayDeque<>();
    private Optional<String> cursor = Optional.of("");
    private Duration wait;

    LinkTopics(
            OperatorClient client,
            MirrorStatus link,
            TopicScope scope,
            Duration wait,
            Verification verification,
            Verification.Listener listener) {
        this.client = client;
        this.link = link;
        this.scope = scope;
        this.wait = wait;
        this.verification = verification;
        this.listener = listener;
    }

    Totals verify(ClientOptions source) {
        String cluster = verification.sourceClusterId();
        if (!cluster.equals(link.sourceClusterId())) {
            throw CliException.failed("the source's address leads to cluster " + cluster + ", but link " + link.name()
                    + " copies cluster " + link.sourceClusterId() + "; specify that cluster with --from");
        }
        link.activity().partitions().stream()
                .filter(partition -> partition.stopped() && scope.contains(partition.topic()))
                .forEach(partition -> listener.onDifference(new Difference(
                        partition.topic(),
                        partition.partition(),
                        partition.endOffset(),
                        Kind.STOPPED,
                        partition.problem())));
        try (TopicCatalog originals = TopicCatalog.openPaged(source)) {
            originals.list(scope.name(), this::onOriginal);
        }
        while (nextCopy().isPresent()) {
            add(copies.remove());
        }
        return verification.finish();
    }

    private void onOriginal(Listing original) {
        String name = original.name();
        while (nextCopy().filter(copy -> copy.name().compareTo(name) < 0).isPresent()) {
            add(copies.remove());
        }
        Optional<Topic> copy = nextCopy().filter(next -> next.name().equals(name));
        copy.ifPresent(found -> copies.remove());
        if (original.viewOf().isPresent() || (copy.isEmpty() && !isSelected(original))) {
            return; // a view has no records of its own
        }
        Optional<Topic> found = copy.or(() -> awaitCopy(name));
        if (found.isEmpty()) {
            report(name, Kind.MISSING, "the link has not created this topic; see braid mirror status " + link.name());
        } else if (differ(original.id(), found.get().sourceId())) {
            report(name, Kind.DIFFERENT, "the source topic was deleted and created again");
        } else {
            add(found.get());
        }
    }

    private static boolean differ(Uuid id, Uuid other) {
        return !id.equals(Uuid.ZERO_UUID) && !other.equals(Uuid.ZERO_UUID) && !id.equals(other);
    }

    private boolean isSelected(Listing original) {
        return !original.internal()
                && scope.contains(original.name())
                && (link.prefixes().isEmpty() || link.prefixes().stream().anyMatch(original.name()::startsWith));
    }

    private Optional<Topic> nextCopy() {
        while (copies.isEmpty() && cursor.isPresent()) {
            MirrorTopicsResponse page = page(scope, cursor.get());
            copies.addAll(page.topics());
            cursor = Optional.of(page.next()).filter(next -> !next.isEmpty());
        }
        return Optional.ofNullable(copies.peek());
    }

    /** Waits for the link to discover a new topic. After one wait in vain, it no longer waits. */
    private Optional<Topic> awaitCopy(String name) {
        long deadlineNs = System.nanoTime() + wait.toNanos();
        while (true) {
            List<Topic> found = page(TopicScope.topic(name), "").topics();
            if (!found.isEmpty()) {
                return Optional.of(found.get(0));
            }
            if (System.nanoTime() - deadlineNs >= 0 || link.state() == MirrorStatus.State.PROMOTED) {
                wait = Duration.ZERO;
                return Optional.empty();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
        }
    }

    private MirrorTopicsResponse page(TopicScope within, String after) {
        return client.send(new MirrorTopicsRequest(link.name(), within, after), MirrorTopicsResponse.class);
    }

    private void add(Topic copy) {
        verification.add(copy.name(), copy.state() == MirrorState.PROMOTED);
    }

    private void report(String topic, Kind kind, String message) {
        listener.onDifference(new Difference(topic, -1, -1, kind, message));
    }
}
