package io.braid.image;

import io.braid.image.config.TopicScope;
import io.braid.image.receipt.ErasureLocation;
import java.util.List;
import org.apache.kafka.common.Uuid;

/**
 * A link of another cluster that copies from this one. Erasures wait for it, even while it is paused or down.
 *
 * @param linkId never shown to this cluster's clients, so that only the link can report for itself
 */
public record Standby(Uuid linkId, ErasureLocation location, List<TopicScope> scopes) {
    public Standby {
        scopes = List.copyOf(scopes);
    }

    /** Returns whether the link may have copied erased records or their dead letters. */
    public boolean copies(Erasure erasure) {
        return scopes.stream()
                .anyMatch(scope -> scope.overlaps(erasure.scope())
                        || erasure.targets().stream().anyMatch(target -> scope.contains(target.name())));
    }
}
