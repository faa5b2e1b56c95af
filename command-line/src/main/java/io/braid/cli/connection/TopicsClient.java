package io.braid.cli.connection;

import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.Failure;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** An admin client that reports per-topic failures and derives the exit code from them. */
public final class TopicsClient implements AutoCloseable {

    public static final Map<String, Object> DEFAULTS = Map.of(
            AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG,
            30_000,
            AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG,
            15_000);

    private final Console console;
    private final Admin admin;
    private boolean failed;

    private TopicsClient(Console console, Admin admin) {
        this.console = console;
        this.admin = admin;
    }

    public static TopicsClient connect(Console console, ClientOptions options) {
        return new TopicsClient(console, Admin.create(options.connected(DEFAULTS)));
    }

    public Admin admin() {
        return admin;
    }

    /** Waits for the outcome and returns whether it succeeded. Prints a failure and sets {@link #exitCode()}. */
    public boolean succeeded(String topic, Future<?> outcome) throws InterruptedException {
        try {
            outcome.get();
            return true;
        } catch (ExecutionException e) {
            onFailure(topic, e);
            return false;
        }
    }

    public void onFailure(String topic, Throwable error) {
        failed = true;
        console.error(failure(topic, error));
    }

    /** Returns a one-line error message for a topic. */
    public static String failure(String topic, Throwable error) {
        boolean missing = Failure.root(error) instanceof UnknownTopicOrPartitionException;
        return missing ? "topic " + topic + " does not exist" : "topic " + topic + ": " + Failure.oneLine(error);
    }

    public int exitCode() {
        return failed ? ExitCode.FAILED : ExitCode.DONE;
    }

    @Override
    public void close() {
        admin.close();
    }
}
