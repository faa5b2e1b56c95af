package io.braid.quorum;

import io.braid.controller.Command;
import io.braid.controller.CommandResult;
import io.braid.controller.ConfigChange;
import io.braid.image.TopicImage;
import io.braid.quorum.raft.TestQuorum;
import io.braid.quorum.session.BrokerSession;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/** Creates, configures and deletes topics in sequence on a dedicated thread, until it is closed. */
public final class MetadataLoad implements AutoCloseable {
    private final BrokerSession broker;
    private final AtomicInteger rounds = new AtomicInteger();
    private volatile boolean closed;
    private volatile Throwable failure;

    /** Starts the load immediately. */
    public MetadataLoad(BrokerSession broker) {
        this.broker = broker;
        Thread thread = new Thread(this::run, "metadata-load");
        thread.setDaemon(true);
        thread.start();
    }

    /** Waits until the given number of additional rounds has completed. */
    public void awaitRounds(int more) {
        int enough = rounds.get() + more;
        TestQuorum.await("the metadata has stopped changing", () -> {
            if (failure != null) {
                throw new AssertionError("a change failed", failure);
            }
            return rounds.get() >= enough;
        });
    }

    private void run() {
        try {
            broker.ready().join();
            broker.unfence().join();
            while (!closed) {
                change("load-" + rounds.get());
                rounds.incrementAndGet();
            }
        } catch (CompletionException | AssertionError e) {
            if (!closed) {
                failure = e;
            }
        }
    }

    /** Checks that no command is lost or applied twice: each result must be the only correct one. */
    private void change(String name) {
        TestQuorum.await(
                "no broker is available for the topic",
                () -> rejections(TestClusters.topic(name, 1)).isEmpty());
        rejections(new Command.AlterConfigs(
                List.of(new ConfigChange(
                        (byte) 2, name, false, List.of(ConfigChange.Operation.set("retention.ms", "1000")))),
                false));
        TestQuorum.await(
                "the topic is not in the image",
                () -> broker.image().topic(name).isPresent());
        TopicImage topic = broker.image().topic(name).orElseThrow();
        rejections(new Command.DeleteTopics(List.of(new Command.TopicRef(name, topic.id()))));
    }

    /**
     * Returns an empty list on success, or the errors caused by the only broker being fenced, as it may be briefly
     * during a failover.
     */
    private List<Errors> rejections(Command command) {
        CommandResult result = broker.submit(command).join();
        List<Errors> rejections = Stream.concat(
                        Stream.of(result.error()), result.items().stream().map(CommandResult.Item::error))
                .filter(error -> error != Errors.NONE)
                .toList();
        if (!rejections.isEmpty() && !rejections.equals(List.of(Errors.INVALID_REPLICATION_FACTOR))) {
            throw new AssertionError(command + ": " + result);
        }
        return rejections;
    }

    /** Stops after the change in progress, or when the session closes. */
    @Override
    public void close() {
        closed = true;
    }
}
