package io.braid.broker.share;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;

/** The feature {@code share.version}. Its level follows from {@code metadata.version}. Stateless. */
public final class ShareVersion {
    public static final String FEATURE = "share.version";

    /** Level 1 has share groups (KIP-932), and level 2 adds dead letters (KIP-1191). */
    public static final short LATEST = 2;

    /** The error message for a cluster in which share groups are not enabled yet. */
    public static final String NOT_ENABLED = "share groups require " + MetadataVersion.FEATURE + " "
            + MetadataVersion.SHARE_GROUPS + "; upgrade all nodes, then run braid features upgrade";

    private ShareVersion() {}

    public static boolean isEnabled(ClusterImage image) {
        return image.metadataVersion() >= MetadataVersion.SHARE_GROUPS;
    }

    public static short of(ClusterImage image) {
        return isEnabled(image) ? LATEST : 0;
    }
}
