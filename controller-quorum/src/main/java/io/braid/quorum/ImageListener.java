package io.braid.quorum;

import io.braid.image.ClusterImage;

/**
 * Receives each new image in order, on one thread, and must not block. {@link ClusterImage#changesSince} returns the
 * differences.
 */
public interface ImageListener {
    void onImage(ClusterImage before, ClusterImage after);
}
