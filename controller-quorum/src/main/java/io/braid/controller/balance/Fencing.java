package io.braid.controller.balance;

import io.braid.controller.ShardDecisions;
import io.braid.image.ClusterImage;

/** Predicts the effect of fencing a broker. Pure. */
public final class Fencing {
    private Fencing() {}

    /**
     * Returns whether a {@code Command.FenceBroker} would change anything. It would if the broker is unfenced, or if it
     * has registered again but is not serving yet and is still in an ISR whose leader would wait for it.
     */
    public static boolean changes(ClusterImage image, int brokerId) {
        return image.broker(brokerId).map(b -> !b.fenced()).orElse(false)
                || ShardDecisions.isAffectedByFencing(image, brokerId);
    }
}
