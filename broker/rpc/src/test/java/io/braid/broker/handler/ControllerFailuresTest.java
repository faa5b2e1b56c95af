package io.braid.broker.handler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.braid.broker.config.QueueDefaults;
import io.braid.broker.share.QueueSubscriptions;
import io.braid.broker.share.SubscriptionWriter;
import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.PoolPolicy;
import io.braid.controller.state.LocalController;
import io.braid.image.ClusterImage;
import io.braid.protocol.Principal;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Covers the components that submit commands for clients, with a controller that responds when the test chooses. */
@Timeout(60)
class ControllerFailuresTest implements MetadataSource {
    private record Submitted(Command command, CompletableFuture<CommandResult> result) {}

    private final LocalController controller = LocalController.withOneBroker(1, "PLAINTEXT", "broker-1", 9092);
    private final Queue<Submitted> submitted = new ConcurrentLinkedQueue<>();

    @Test
    void failedAllocationReleasesAllWaitersAndIsRepeatedOnDemand() {
        ProducerIds ids = new ProducerIds(1, this);
        var waiters = List.of(ids.next(), ids.next());

        next().result().completeExceptionally(new IOException("no controller"));

        waiters.forEach(waiter -> assertThat(waiter).isCompletedWithValue(OptionalLong.empty()));
        assertThat(submitted).isEmpty();
        var retry = ids.next();
        apply();
        assertThat(retry.join()).isPresent();
    }

    @Test
    void burstGetsDistinctProducerIdsUpToTheLimitOfWaiters() {
        ProducerIds ids = new ProducerIds(1, this);
        var waiters = Stream.generate(ids::next).limit(10_000).toList();
        assertThat(ids.next()).isCompletedWithValue(OptionalLong.empty());

        while (!submitted.isEmpty()) {
            apply();
        }

        assertThat(waiters.stream()
                        .mapToLong(id -> id.join().orElseThrow())
                        .distinct()
                        .count())
                .isEqualTo(waiters.size());
    }

    @Test
    void internalTopicThatATimedOutCommandCreatesCountsAsCreated() {
        var creator = new InternalTopicCreator("__consumer_offsets", 1, 1, PoolPolicy.DEFAULT, this);
        var callers = List.of(creator.ensure(), creator.ensure());
        Command late = fail(Errors.REQUEST_TIMED_OUT);
        callers.forEach(caller -> assertThat(caller).isCompletedWithValue(Errors.REQUEST_TIMED_OUT));

        var retry = creator.ensure();
        controller.apply(late);
        apply();

        assertThat(retry).isCompletedWithValue(Errors.NONE);
    }

    @Test
    void subscriptionIsRetriedAfterATimeoutAndItsRejectionBlocksNoOther() {
        SubscriptionWriter writer = new SubscriptionWriter(this);
        assertThat(writer.ensure(Principal.ANONYMOUS, "workers", "first")).isFalse();
        assertThat(writer.ensure(Principal.ANONYMOUS, "workers", "second")).isFalse();

        assertThat(fail(Errors.REQUEST_TIMED_OUT)).isEqualTo(fail(Errors.POLICY_VIOLATION));
        apply();

        assertThat(writer.ensure(Principal.ANONYMOUS, "workers", "second")).isTrue();
        assertThat(writer.ensure(Principal.ANONYMOUS, "workers", "first")).isFalse();
    }

    @Test
    void braidWorkerStoresItsDefaultsTogetherWithTheSubscription() {
        SubscriptionWriter writer = new SubscriptionWriter(this);
        var stored = writer.require(Principal.ANONYMOUS, "workers", List.of("jobs"), true);
        assertThat(QueueSubscriptions.determinesStart(image(), "workers", "jobs"))
                .isFalse();

        apply();

        assertThat(stored).isCompletedWithValue(ApiError.NONE);
        assertThat(QueueSubscriptions.determinesStart(image(), "workers", "jobs"))
                .isTrue();
        assertThat(QueueDefaults.of(image(), "workers")).containsEntry("share.auto.offset.reset", "earliest");
        assertThat(QueueDefaults.of(image(), "others")).isEmpty();
    }

    @Test
    void workerWaitsForItsSubscriptionAndReceivesItsFailure() {
        SubscriptionWriter writer = new SubscriptionWriter(this);
        var rejected = writer.require(Principal.ANONYMOUS, "workers", List.of("jobs"), false);
        assertThat(rejected).isNotDone();
        fail(Errors.POLICY_VIOLATION);
        assertThat(rejected.join().message()).contains("share.auto.offset.reset=earliest");

        List<String> topics =
                IntStream.range(0, 40_000).mapToObj(i -> "jobs" + i).toList();
        var stored = writer.require(Principal.ANONYMOUS, "workers", topics, false);
        while (!stored.isDone()) {
            apply();
        }
        assertThat(stored).isCompletedWithValue(ApiError.NONE);
        assertThat(writer.require(Principal.ANONYMOUS, "workers", topics, false))
                .isCompletedWithValue(ApiError.NONE);

        var excessive = writer.require(
                Principal.ANONYMOUS,
                "workers",
                topics.stream().map(name -> name + "x".repeat(230)).toList(),
                false);
        while (!excessive.isDone()) {
            apply();
        }
        assertThat(excessive.join().message()).contains("too many topics");
    }

    private Submitted next() {
        return await().pollDelay(Duration.ZERO).until(submitted::poll, Objects::nonNull);
    }

    private void apply() {
        Submitted next = next();
        next.result().complete(controller.apply(next.command()));
    }

    private Command fail(Errors error) {
        Submitted next = next();
        next.result().complete(CommandResult.failed(error, ""));
        return next.command();
    }

    @Override
    public ClusterImage image() {
        return controller.image();
    }

    @Override
    public NodeRuntime runtime() {
        return NodeRuntime.SYSTEM;
    }

    @Override
    public CompletableFuture<CommandResult> submit(Command command) {
        Submitted one = new Submitted(command, new CompletableFuture<>());
        submitted.add(one);
        return one.result();
    }
}
