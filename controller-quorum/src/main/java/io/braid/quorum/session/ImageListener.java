package io.braid.quorum.session;

import io.braid.image.ClusterImage;

/** Receives each new image in order, on one thread. Must not block. See {@link ClusterImage#changesSince}. */
public interface ImageListener {
    void onImage(ClusterImage before, ClusterImage after);
}
