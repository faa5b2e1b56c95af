package io.braid.quorum.raft;

import io.braid.controller.state.RequestId;
import io.braid.image.ClusterImage;
import io.braid.image.MetadataRecord;
import java.util.List;

/** Receives changes to a controller's state, on the Raft threads. Must not block. */
public interface QuorumListener {
    /** Called in order on the apply thread after records have advanced the image. */
    default void onApplied(ClusterImage before, ClusterImage after, List<MetadataRecord> records, RequestId cause) {}

    /** Called on the apply thread after a snapshot has replaced the image, in order with {@link #onApplied}. */
    default void onReplaced(ClusterImage image) {}

    /** Called when this controller has become the leader and has applied all previously committed entries. */
    default void onLeading() {}

    /** Called when this controller is no longer the leader. */
    default void onNotLeading() {}
}
