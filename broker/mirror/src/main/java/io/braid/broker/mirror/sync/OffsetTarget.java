package io.braid.broker.mirror.sync;

import io.braid.broker.peer.CopyOffsetsRequest;
import io.braid.broker.peer.CopyOffsetsResponse.Result;
import io.braid.broker.peer.LinkOffsetsResponse;
import io.braid.broker.peer.OffsetRangesRequest;
import io.braid.broker.peer.OffsetRangesResponse.Range;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/** This cluster's leaders and coordinators, as a driver reaches them. Methods block, and do not fail for one broker. */
interface OffsetTarget {
    /** Returns the range of each partition, in order. */
    List<Range> ranges(List<OffsetRangesRequest.Partition> partitions);

    /** Returns the start offsets of a share group, or empty if a shard is unavailable. */
    Optional<Map<OffsetRangesRequest.Partition, Long>> queues(String groupId);

    /** Passes offsets to their coordinators, and returns the result of each group, in order. */
    List<Result> copy(Uuid linkId, boolean last, List<CopyOffsetsRequest.Group> groups);

    /** Passes pages of the local groups and their offsets under a link's prefixes on, and returns false if a coordinator was unavailable. */
    boolean list(Uuid linkId, Consumer<List<LinkOffsetsResponse.Group>> pages);
}
