package io.braid.broker.mirror.promote;

import io.braid.broker.link.CopyEnd;
import io.braid.broker.mirror.promote.PromotionCalls.Partition;
import java.util.List;

/**
 * Waits for a producer that wrote at the source while a promotion's topics were stopped, so that the promotion does not stop
 * them again and again. Pure; one thread.
 */
final class LiveProducer {
    /** A copy without a last batch, for which the source only reports its end. */
    private static final CopyEnd NO_COPY = new CopyEnd(0, 0, 0, -1, "");

    private final Partition partition;
    private long endOffset = Long.MIN_VALUE;
    private long writtenMs;

    LiveProducer(Partition partition) {
        this.partition = partition;
    }

    String obstacle() {
        return "a producer is still writing to " + partition.label() + " at the source; stop it";
    }

    /** A stage that ends once the partition has not grown for some time. A later stage reports an unavailable source. */
    void awaitQuiet(PromotionCalls calls, Stages stages, long quietMs) {
        stages.await(
                calls.sourceEnds(List.of(partition), List.of(NO_COPY)),
                ends -> {
                    if (ends.get(0).offset() != endOffset) {
                        endOffset = ends.get(0).offset();
                        writtenMs = stages.nowMs();
                    }
                    if (stages.nowMs() - writtenMs >= quietMs) {
                        stages.next();
                    } else {
                        stages.retry(obstacle(), Stages.RETRY_MS);
                    }
                },
                error -> stages.next());
    }
}
