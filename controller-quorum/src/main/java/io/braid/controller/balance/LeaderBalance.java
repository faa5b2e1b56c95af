package io.braid.controller.balance;

import io.braid.controller.Command;
import io.braid.controller.Elections;
import io.braid.image.ClusterImage;
import io.braid.image.placement.ShardImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Restores preferred leaders. When a broker fails, its leadership moves to the others; it moves back once the broker is
 * in sync again. Pure; the active controller calls it periodically.
 */
public final class LeaderBalance {
    private LeaderBalance() {}

    /** Returns the shards that a broker leads although their preferred leader is another, eligible broker. */
    public static Set<Integer> dueFrom(ClusterImage image, int leaderId) {
        Elections elections = Elections.of(image);
        return image.shards().stream()
                .filter(shard -> shard.leader() == leaderId && elections.unbalanced(shard))
                .map(ShardImage::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Returns an election for the shards whose preferred leader is eligible but not leading, if there are any. */
    public static Optional<Command.ElectLeaders> due(ClusterImage image) {
        Elections elections = Elections.of(image);
        List<Integer> shards = new ArrayList<>();
        for (ShardImage shard : image.shards()) {
            if (elections.unbalanced(shard)) {
                shards.add(shard.id());
            }
        }
        return shards.isEmpty()
                ? Optional.empty()
                : Optional.of(new Command.ElectLeaders(Command.Election.PREFERRED, shards));
    }
}
