package io.braid.broker.queue;

import io.braid.broker.queue.core.DeadLetterBatch;
import io.braid.broker.queue.core.DeadLetterBatch.Destination;
import io.braid.broker.queue.core.QueueIo;
import io.braid.broker.queue.core.Scan;
import io.braid.broker.queue.core.ScanResult;
import io.braid.broker.queue.read.DeadLetterRecords;
import io.braid.broker.queue.read.DeadLetterRecords.Form;
import io.braid.broker.queue.read.LogScanner;
import io.braid.broker.share.QueueId;
import io.braid.image.TopicImage;
import java.util.EnumSet;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The I/O of one queue on this broker's shards. Called on the shard thread. */
final class ShardQueueIo implements QueueIo {
    private static final Logger LOG = LoggerFactory.getLogger(ShardQueueIo.class);

    private final QueueService.Node node;
    private final QueueReads reads;
    private final TaskLimit sends;
    private final int shardId;
    private final QueueId id;
    private final int storedAs;
    private final LogWatch watch;

    /** @param sends limits the batches of dead letters in memory */
    ShardQueueIo(QueueService.Node node, QueueReads reads, TaskLimit sends, int shardId, QueueId id, LogWatch watch) {
        this.node = node;
        this.reads = reads;
        this.sends = sends;
        this.shardId = shardId;
        this.id = id;
        this.watch = watch;
        storedAs =
                topic(id.topicId()).map(topic -> topic.storedAs(id.partition())).orElse(id.partition());
    }

    @Override
    public CompletableFuture<Long> findOffset(long timestampMs) {
        boolean searches = timestampMs >= 0;
        return reads.read(
                QueueReads.Request.of(id, searches ? 0 : Long.MAX_VALUE, !searches),
                (log, mayBlock) -> log.findOffset(timestampMs));
    }

    @Override
    public CompletableFuture<ScanResult> scan(Scan scan) {
        QueueReads.Request request = new QueueReads.Request(
                id,
                scan.fromOffset(),
                scan.mode().readCommitted(),
                !LogScanner.readsRecords(scan.mode()),
                scan.kind() == Scan.Kind.FORWARD ? watch : null);
        return reads.read(request, (log, mayBlock) -> {
            ScanResult found = new LogScanner(log, scan, topicId -> topic(topicId)
                            .map(node.retentionMs()::applyAsLong)
                            .orElse(-1L))
                    .run();
            watch.onScanned(found.size() > 0);
            return found;
        });
    }

    private Optional<TopicImage> topic(Uuid topicId) {
        return node.image().get().topic(topicId);
    }

    @Override
    public CompletableFuture<Destination> findDestination(String name, Optional<Destination> previous) {
        return node.deadLetterTopics().resolve(name).thenCompose(topic -> previous.filter(
                        old -> old.topicId().equals(topic.id()))
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> node.deadLetterTopics()
                        .newProducerId()
                        .thenApply(producerId ->
                                new Destination(topic.id(), id.partition() % topic.partitionCount(), producerId, 0))));
    }

    @Override
    public CompletableFuture<Errors> send(DeadLetterBatch batch) {
        return sends.run(() -> send(batch, EnumSet.allOf(Form.class).iterator()));
    }

    /** Tries smaller forms while the topic rejects the size. They all have the same sequence numbers. */
    private CompletableFuture<Errors> send(DeadLetterBatch batch, Iterator<Form> forms) {
        Optional<TopicImage> topic = topic(batch.destination().topicId());
        if (topic.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_ID);
        }
        Form form = forms.next();
        return reads.read(
                        QueueReads.Request.of(id, batch.letters().get(0).range().firstOffset(), false),
                        (log, mayBlock) -> new DeadLetterRecords(log, batch, form)
                                .build(id.group(), node.clockMs().getAsLong()))
                .thenCompose(records -> node.deadLetterTopics()
                        .append(topic.get(), batch.destination().partition(), records))
                .thenCompose(error ->
                        (error == Errors.MESSAGE_TOO_LARGE || error == Errors.RECORD_LIST_TOO_LARGE) && forms.hasNext()
                                ? send(batch, forms)
                                : CompletableFuture.completedFuture(error));
    }

    @Override
    public void warn(String problem) {
        LOG.warn(
                "event=queue_problem group={} topic={} partition={} problem=\"{}\"",
                id.group(),
                topic(id.topicId()).map(TopicImage::name).orElse(""),
                id.partition(),
                problem);
    }

    @Override
    public void close() {
        node.shards().read(shardId, (snapshots, removal) -> removal.remove(id.topicId(), storedAs, watch), () -> {});
    }
}
