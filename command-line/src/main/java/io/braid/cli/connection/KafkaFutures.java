package io.braid.cli.connection;

import io.braid.cli.console.Failure;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.errors.InterruptException;

/** Waits for futures and between retries. An interrupt throws Kafka's {@link InterruptException}. */
public final class KafkaFutures {

    private KafkaFutures() {}

    /** Returns the result of the future, or throws the cause of its failure. */
    public static <T> T await(Future<T> response) {
        try {
            return response.get();
        } catch (ExecutionException e) {
            throw Failure.root(e) instanceof RuntimeException cause ? cause : new CompletionException(e.getCause());
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    public static void pause(long ms) {
        try {
            Thread.sleep(ms);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
