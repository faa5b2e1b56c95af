package io.braid.broker.move;

import io.braid.broker.peer.MoveRequest;
import io.braid.broker.shard.replica.CopyPosition;
import io.braid.controller.MoveStep;
import io.braid.image.CopyKey;
import io.braid.image.placement.Location;
import io.braid.image.placement.Relocation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Deletes the records of a copy that clients no longer use. If views still read the copy, it deletes only those below the
 * log start offset of the partition's home. Owned by the shard thread.
 */
final class LeftoverCleanup extends MoveTask {
    private final Relocation.Leftover leftover;
    private final Location home;
    /** The offset from which views read a later copy. From there on, this copy has only transaction markers. */
    private final long viewUntil;

    private boolean done;

    LeftoverCleanup(MoveHost host, MoveEnvironment environment, CopyKey key, Relocation relocation) {
        super(host, environment, key, relocation.partition(), host.leaderEpoch());
        this.leftover = new Relocation.Leftover(location(), relocation.viewFrom(key.storedAs()));
        this.home = relocation.home();
        this.viewUntil = relocation.leftovers().stream()
                .mapToLong(Relocation.Leftover::viewFrom)
                .filter(from -> from > leftover.viewFrom())
                .reduce(relocation.viewFrom(), Math::min);
    }

    @Override
    boolean isWanted(Relocation relocation) {
        return !done && relocation.home().equals(home) && relocation.leftovers().contains(leftover);
    }

    @Override
    void poll(long nowMs) {
        if (!isDue(nowMs) || !host.replica().settled() || host.yieldsToBackup(nowMs)) {
            return;
        }
        String topic = topicName();
        if (!leftover.isViewed()) {
            deleteBelow(Long.MAX_VALUE, nowMs);
        } else if (environment.image().viewCovering(topic).isEmpty()) {
            submit(new MoveStep.ForgetViews());
        } else {
            // A failed response has the offset 0, and the next cleanup asks again.
            after(
                    environment.send(new MoveRequest(key.topicId(), home, Optional.empty())),
                    (response, laterMs) -> follow(response.logStartOffset(), laterMs));
        }
    }

    private void follow(long homeStart, long nowMs) {
        int row = row();
        if (row >= 0
                && homeStart
                        > Math.max(
                                leftover.viewFrom(), host.copies().position(row).logStartOffset())) {
            after(host.markExpired(row, homeStart), (ignored, laterMs) -> deleteBelow(homeStart, laterMs));
        } else {
            deleteBelow(Math.max(leftover.viewFrom(), homeStart), nowMs);
        }
    }

    private void deleteBelow(long offset, long nowMs) {
        host.appendPending(nowMs);
        int row = row();
        boolean unread = Math.max(offset, host.copies().position(row).logStartOffset()) >= viewUntil;
        if (row >= 0 && !host.retire(row, unread ? Long.MAX_VALUE : offset, nowMs)) {
            backOff("the log accepts no entries", nowMs);
            return;
        }
        CopyPosition left = host.copies().position(row);
        CompletableFuture<Void> state = environment.carried().replace(key.topicId(), location(), new byte[0]);
        after(CompletableFuture.allOf(state, host.committed()), (ignored, laterMs) -> {
            if (left.logStartOffset() == left.endOffset()) {
                // Nothing would delete a released copy that a power failure brings back.
                after(host.flushed(), (flushed, flushedMs) -> submit(new MoveStep.Release(location())));
            } else {
                done = true;
            }
        });
    }
}
