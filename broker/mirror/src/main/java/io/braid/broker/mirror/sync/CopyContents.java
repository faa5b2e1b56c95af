package io.braid.broker.mirror.sync;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.peer.OffsetRangesRequest.Partition;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import io.braid.image.ClusterImage;
import io.braid.image.TopicImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/** Finds out from their leaders whether orphaned copies have records. Stateless; blocks. */
public record CopyContents(Uuid linkId, Ends ends, Function<List<Partition>, List<Range>> ranges) {
    private static final int PAGE = 2_000;

    /** Reads the committed ends of partitions, after their leaders have applied an image. */
    @FunctionalInterface
    public interface Ends {
        CompletableFuture<List<CopyEnd>> read(Uuid linkId, ClusterImage image, List<Partition> partitions);
    }

    /** A topic has the last of these states that any of its partitions has. */
    enum State {
        EMPTY,
        UNKNOWN,
        HAS_RECORDS
    }

    /** Returns the states by topic id. They are final, because leaders with this image append nothing to the orphans. */
    Map<Uuid, State> of(ClusterImage image, List<TopicImage> orphans) {
        Map<Uuid, State> states = new HashMap<>();
        List<Partition> page = new ArrayList<>();
        for (TopicImage topic : orphans) {
            Uuid id = topic.id();
            states.put(id, State.EMPTY);
            for (int index = 0; index < topic.partitionCount() && states.get(id) == State.EMPTY; index++) {
                page.add(new Partition(id, index));
                if (page.size() == PAGE) {
                    read(image, page, states);
                    page = new ArrayList<>();
                }
            }
        }
        read(image, page, states);
        return states;
    }

    private void read(ClusterImage image, List<Partition> page, Map<Uuid, State> states) {
        List<CopyEnd> found = LocalLink.await(
                "read the ends of copies", ends.read(linkId, image, page).exceptionally(failure -> List.of()));
        List<Range> starts = found.isEmpty() ? List.of() : ranges.apply(page);
        for (int i = 0; i < page.size(); i++) {
            Uuid id = page.get(i).topicId();
            if (found.isEmpty() || !starts.get(i).isKnown()) {
                states.replace(id, State.EMPTY, State.UNKNOWN);
            } else if (starts.get(i).logStartOffset() < found.get(i).endOffset()) {
                states.put(id, State.HAS_RECORDS);
            }
        }
    }
}
