package io.braid.broker.mirror.standby;

import io.braid.broker.feed.Change;
import io.braid.broker.feed.FeedApis;
import io.braid.broker.mirror.sync.KafkaCatalog;
import io.braid.broker.mirror.sync.SourceCatalog;
import io.braid.broker.mirror.sync.SyncException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;

/** Learns from the source's coordinators which offsets have changed, and reads only those. Owned by the sync thread. */
final class OffsetFeed {
    /** The time for which coordinators may be unavailable, as during a failover, before the status reports it. */
    private static final long STALE_NS = TimeUnit.SECONDS.toNanos(30);

    private final FeedSession session;
    private final KafkaCatalog kafka;
    private final FeedRounds rounds;
    private long currentNs;

    OffsetFeed(FeedSession session, KafkaCatalog kafka) {
        this.session = session;
        this.kafka = kafka;
        this.currentNs = session.runtime().nowNs();
        this.rounds = session.follow(FeedApis.OFFSET_CHANGES);
    }

    /** Implements {@link SourceCatalog#offsets}. The cursors precede a complete read, so no commit falls in between. */
    boolean read(boolean all, SourceCatalog.OffsetSink sink) {
        FeedSession.Round round = session.run("read the changed offsets", rounds);
        boolean complete = all || round.reset();
        if (complete) {
            kafka.offsets(true, false, sink);
        } else {
            Map<String, List<TopicPartition>> byGroup = new TreeMap<>();
            for (Change change : round.changes()) {
                if (sink.wants(change.topic())) {
                    byGroup.computeIfAbsent(change.group(), group -> new ArrayList<>())
                            .add(new TopicPartition(change.topic(), change.partition()));
                }
            }
            kafka.offsets(byGroup, sink);
        }
        boolean stale = !round.current() && session.runtime().nowNs() - currentNs >= STALE_NS;
        if (round.current() || stale) {
            currentNs = session.runtime().nowNs();
        }
        if (stale) {
            throw new SyncException("cannot follow all group offsets, because a broker of the source is unavailable");
        }
        return complete;
    }
}
