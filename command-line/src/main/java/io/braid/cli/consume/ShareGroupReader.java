package io.braid.cli.consume;

import io.braid.client.consumer.AcknowledgementFailedException;
import io.braid.client.consumer.Delivery;
import io.braid.client.consumer.ShareConsumer;
import io.braid.client.consumer.ShareHandler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;

/**
 * Reads topics as a member of a share group. It accepts a record only after flushing it to standard output. Records are
 * printed on the consumer's only handler thread.
 */
final class ShareGroupReader implements ShareHandler<byte[], byte[]> {
    private static final Duration MAX_STOP = Duration.ofSeconds(5);

    private final ShareConsumer<byte[], byte[]> consumer;
    private final RecordOutput output;
    private final AtomicReference<RuntimeException> failure = new AtomicReference<>();

    ShareGroupReader(ShareConsumer<byte[], byte[]> consumer, RecordOutput output) {
        this.consumer = consumer;
        this.output = output;
    }

    /** Prints records until the limit is reached or the process is asked to stop, and then closes the consumer. */
    void read(List<String> topics) {
        Thread hook = new Thread(() -> consumer.close(MAX_STOP), "braid-consume-stop");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            consumer.subscribe(topics, this);
            consumer.await();
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        } finally {
            consumer.close(MAX_STOP);
            GroupReader.removeHook(hook);
        }
        if (failure.get() != null) {
            throw failure.get();
        }
    }

    @Override
    public void handle(Delivery<byte[], byte[]> delivery) {
        try {
            output.print(delivery.record());
            output.flush();
        } catch (RuntimeException e) {
            delivery.release();
            fail(e);
        }
        if (output.left() == 0) {
            consumer.stop();
        }
    }

    @Override
    public void onError(RuntimeException error) {
        if (error instanceof AcknowledgementFailedException || error instanceof RetriableException) {
            output.warn(error.getMessage());
        } else {
            fail(error);
        }
    }

    private void fail(RuntimeException error) {
        failure.compareAndSet(null, error);
        consumer.stop();
    }
}
