package io.braid.broker.topic;

import io.braid.broker.access.Authorizer;
import io.braid.broker.access.Caller;
import io.braid.broker.access.DescribableTopics;
import io.braid.broker.handler.MetadataSource;
import io.braid.broker.handler.RespondingHandler;
import io.braid.controller.Command;
import io.braid.controller.Command.TopicRef;
import io.braid.controller.CommandResult;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import io.braid.protocol.page.DeletePrefixRequest;
import io.braid.protocol.page.DeletePrefixResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles DeleteTopicsByPrefix. Submits one command at a time, each with a bounded number of topics, which limits the
 * work in flight on the controllers and this broker.
 *
 * @param enabled {@code delete.topic.enable}
 * @param executor finds the topics
 */
public record DeletePrefixHandler(
        MetadataSource metadata, Authorizer authorizer, boolean enabled, LongSupplier clockNs, Executor executor)
        implements RespondingHandler<DeletePrefixRequest, DeletePrefixResponse> {
    public static final int TOPICS_PER_COMMAND = 5_000;

    @Override
    public CompletableFuture<DeletePrefixResponse> respond(Caller caller, short version, DeletePrefixRequest request) {
        if (!enabled || request.prefix().isEmpty()) {
            return CompletableFuture.completedFuture(
                    new DeletePrefixResponse(enabled ? Errors.INVALID_REQUEST : Errors.TOPIC_DELETION_DISABLED));
        }
        return new Deletion(caller, request).deleteNextBatch();
    }

    @Override
    public DeletePrefixResponse failure(short version, DeletePrefixRequest request, Errors error) {
        return new DeletePrefixResponse(error);
    }

    /** The state of one request. Its steps run sequentially. */
    private final class Deletion {
        private final Caller caller;
        private final long endNs;
        /** The matching topics when the request arrived; topics created later are not deleted. */
        private final List<String> found;

        private int next; // index into found
        private String after;
        private int deleted;
        private long partitions;
        private int denied;

        Deletion(Caller caller, DeletePrefixRequest request) {
            this.caller = caller;
            this.after = request.after();
            this.endNs = clockNs.getAsLong() + request.maxMs() * 1_000_000L;
            this.found = authorizer.quietly().allowsOnCluster(caller, AclOperation.DELETE)
                    ? metadata.image().topicNames(request.prefix(), after)
                    : DescribableTopics.candidates(metadata.image(), authorizer, caller, request.prefix(), after);
            this.next = !found.isEmpty() && found.get(0).equals(after) ? 1 : 0;
        }

        CompletableFuture<DeletePrefixResponse> deleteNextBatch() {
            ClusterImage image = metadata.image();
            boolean deletesAll = authorizer.quietly().allowsOnCluster(caller, AclOperation.DELETE);
            List<TopicImage> some = new ArrayList<>();
            int rejections = 0;
            for (; next < found.size() && some.size() < TOPICS_PER_COMMAND; next++) {
                String name = found.get(next);
                Optional<TopicImage> topic = image.topic(name).filter(one -> !one.internal());
                if (topic.isPresent()) {
                    if (deletesAll || allows(AclOperation.DELETE, name)) {
                        some.add(topic.get());
                    } else if (allows(AclOperation.DESCRIBE, name)) {
                        rejections++;
                    }
                }
            }
            if (some.isEmpty()) {
                denied += rejections;
                return CompletableFuture.completedFuture(progress(""));
            }
            int deniedInBatch = rejections;
            List<TopicRef> ids =
                    some.stream().map(topic -> TopicRef.of(topic.id())).toList();
            return metadata.submit(new Command.DeleteTopics(ids))
                    .thenComposeAsync(result -> onDeleted(some, deniedInBatch, result), executor);
        }

        private boolean allows(AclOperation operation, String topic) {
            return authorizer.quietly().allowsOnTopic(caller, operation, topic);
        }

        private CompletableFuture<DeletePrefixResponse> onDeleted(
                List<TopicImage> some, int deniedInBatch, CommandResult result) {
            if (!result.ok()) {
                return CompletableFuture.completedFuture(
                        deleted == 0 ? new DeletePrefixResponse(result.error()) : progress(after));
            }
            for (int i = 0; i < some.size(); i++) {
                if (result.items().get(i).ok()) { // otherwise another request deleted it first
                    deleted++;
                    partitions += some.get(i).partitionCount();
                }
            }
            denied += deniedInBatch;
            after = found.get(next - 1);
            if (next == found.size()) {
                return CompletableFuture.completedFuture(progress(""));
            }
            return clockNs.getAsLong() - endNs >= 0
                    ? CompletableFuture.completedFuture(progress(after))
                    : deleteNextBatch();
        }

        private DeletePrefixResponse progress(String from) {
            return new DeletePrefixResponse(deleted, partitions, denied, from);
        }
    }
}
