package io.braid.broker.mirror.standby;

import io.braid.broker.feed.FeedApis;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.image.MirrorLink;
import io.braid.image.config.TopicScope;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;

/** Reports the partitions that change at a Braid source from one moment on, without listing the others. Owned by one thread; blocks. */
public final class SourceWatch implements AutoCloseable {
    private static final long CURRENT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final FeedSession session;
    private final FeedRounds rounds;

    private SourceWatch(FeedSession session) {
        this.session = session;
        this.rounds = session.follow(FeedApis.PARTITION_CHANGES);
    }

    /** Returns a watch, or empty if the link cannot use the source's feeds. */
    public static Optional<SourceWatch> open(NodeRuntime runtime, MirrorLink link, SourceSettings settings) {
        return FeedSession.open(runtime, link, settings, () -> {}).map(SourceWatch::new);
    }

    /**
     * Returns the partitions of a scope that changed between the previous call and this one, or empty if they are unknown.
     *
     * @param first whether the call only starts the watch
     */
    public Optional<List<TopicPartition>> read(TopicScope scope, boolean first) {
        Set<TopicPartition> changed = new HashSet<>();
        long startNs = session.runtime().nowNs();
        do {
            FeedSession.Round round = session.run("read the changed partitions", rounds);
            if (round.reset() && !first) {
                break;
            }
            round.changes().stream()
                    .filter(one -> scope.contains(one.topic()))
                    .forEach(one -> changed.add(new TopicPartition(one.topic(), one.partition())));
            if (round.current()) {
                return Optional.of(List.copyOf(changed));
            }
            LockSupport.parkNanos(PAUSE_NS);
        } while (session.runtime().nowNs() - startNs < CURRENT_TIMEOUT_NS && changed.size() < FeedRounds.MAX_WAITING);
        return Optional.empty();
    }

    @Override
    public void close() {
        session.close();
    }
}
