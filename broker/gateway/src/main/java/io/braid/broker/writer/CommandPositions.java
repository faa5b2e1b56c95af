package io.braid.broker.writer;

import io.braid.broker.data.Sender;
import io.braid.broker.handler.Futures;
import io.braid.image.TopicImage;
import io.braid.protocol.records.CommandId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** Finds the batches that have an id in all partitions of some topics, whatever their content. Runs on the sender's loop. */
public record CommandPositions(SharedWriter writer, Sender from, List<TopicImage> topics, CommandId id) {
    /** The last record of a batch. */
    public record Position(String topic, int partition, long offset) {}

    /** Fails with the exception of a Kafka error, which is retriable while a transaction with the id is open. */
    public CompletableFuture<List<Position>> find() {
        long partitions = topics.stream().mapToLong(TopicImage::partitionCount).sum();
        if (partitions > CommandSearch.MAX_QUERIES) {
            return CompletableFuture.failedFuture(Errors.INVALID_REQUEST.exception("the topics have " + partitions
                    + " partitions, but a search for an id covers at most " + CommandSearch.MAX_QUERIES
                    + "; repeat the identical append with its id instead"));
        }
        // A transaction that commits during the first pass can have written to a partition that has already responded.
        return queryAll().thenCompose(found -> found.isEmpty() ? CompletableFuture.completedFuture(found) : queryAll());
    }

    private CompletableFuture<List<Position>> queryAll() {
        List<CompletableFuture<Optional<Position>>> queries = new ArrayList<>();
        for (TopicImage topic : topics) {
            for (int partition = 0; partition < topic.partitionCount(); partition++) {
                queries.add(query(topic, partition, id));
            }
        }
        return Futures.all(queries)
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Only the response to another digest has the end of the batch, so a digest that matches by chance is changed. */
    private CompletableFuture<Optional<Position>> query(TopicImage topic, int partition, CommandId probe) {
        return CommandSearch.query(writer, from, topic, partition, probe).thenCompose(result -> {
            Errors error = result.error();
            if (error == Errors.NONE && probe.equals(id)) {
                return query(topic, partition, new CommandId(id.producerId(), id.digest() ^ 1));
            }
            if (error == CommandId.UNKNOWN) {
                return CompletableFuture.completedFuture(Optional.<Position>empty());
            }
            if (error == CommandId.REUSED) {
                long last = result.endOffset().orElseThrow() - 1;
                return CompletableFuture.completedFuture(Optional.of(new Position(topic.name(), partition, last)));
            }
            throw (error == Errors.NONE ? Errors.REQUEST_TIMED_OUT : error)
                    .exception("cannot search partition " + partition + " of " + topic.name() + ": "
                            + Objects.requireNonNullElse(result.message(), error.message()));
        });
    }
}
