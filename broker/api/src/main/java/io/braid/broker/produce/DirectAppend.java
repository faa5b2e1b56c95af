package io.braid.broker.produce;

import io.braid.broker.access.Caller;
import io.braid.broker.data.Sender;
import io.braid.broker.data.Write;
import io.braid.broker.data.WriteResult;
import io.braid.broker.handler.ResponseMemory;
import io.braid.broker.peer.DeadLetterRequest;
import io.braid.image.ClusterImage;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.protocol.Errors;

/** A call of {@link Appends} from this node's own protocols. It has no order with other calls. */
final class DirectAppend implements AppendCall {

    private final Sender from;
    private final List<Write> writes;
    private final Appends appends;
    private final long receivedNs;
    private final CompletableFuture<List<WriteResult>> results = new CompletableFuture<>();

    // Null until they are needed.
    private ProduceQueue queue;
    private ResponseMemory memory;

    DirectAppend(Sender from, List<Write> writes, Appends appends, long receivedNs) {
        this.from = from;
        this.writes = writes;
        this.appends = appends;
        this.receivedNs = receivedNs;
    }

    CompletableFuture<List<WriteResult>> results() {
        return results;
    }

    @Override
    public Caller caller() {
        return from.caller();
    }

    @Override
    public EventExecutor loop() {
        return from.loop();
    }

    @Override
    public long receivedNs() {
        return receivedNs;
    }

    @Override
    public int sizeBytes() {
        return writes.stream().mapToInt(write -> write.batch().remaining()).sum();
    }

    @Override
    public Options options() {
        String transactionalId = writes.get(0).transactionalId().orElse(null);
        return new Options(
                Errors.NONE, true, Write.TIMEOUT_MS, transactionalId, true, false, DeadLetterRequest.NO_COPIES);
    }

    @Override
    public List<TopicProduce> topics() {
        List<TopicProduce> topics = new ArrayList<>(writes.size());
        for (Write write : writes) {
            topics.add(TopicProduce.withId(write.topic().id(), List.of(new PartitionProduce(write))));
        }
        return topics;
    }

    @Override
    public ProduceQueue queue() {
        queue = queue == null ? new ProduceQueue(loop()) : queue;
        return queue;
    }

    @Override
    public ResponseMemory memory() {
        if (memory == null) {
            memory = new ResponseMemory(appends.responses(), caller().principal(), false, Errors.REQUEST_TIMED_OUT);
        }
        return memory;
    }

    @Override
    public void complete(List<TopicProduce> topics) {
        ClusterImage image = appends.image();
        List<WriteResult> all = new ArrayList<>(topics.size());
        topics.forEach(topic -> all.add(topic.partitions().get(0).result(image)));
        release();
        if (loop().inEventLoop()) {
            results.complete(all);
            return;
        }
        try {
            loop().execute(() -> results.complete(all));
        } catch (RejectedExecutionException e) {
            // The event loop has stopped, and has closed the client's connection.
        }
    }

    @Override
    public void fail(Throwable cause) {
        release();
        results.completeExceptionally(cause);
    }

    private void release() {
        if (memory != null) {
            memory.release();
        }
    }

    @Override
    public String toString() {
        return "listener=" + caller().listener() + " remote=" + caller().remoteAddress();
    }
}
