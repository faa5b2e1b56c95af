package io.braid.broker.mirror.standby;

import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.SchemasResponse;
import io.braid.broker.feed.SyncErasuresRequest;
import io.braid.broker.feed.SyncErasuresResponse;
import io.braid.broker.mirror.source.SourceSettings;
import io.braid.broker.mirror.sync.KafkaCatalog;
import io.braid.broker.mirror.sync.SourceCatalog;
import io.braid.broker.mirror.sync.SourceTopic;
import io.braid.broker.mirror.sync.SyncException;
import io.braid.image.MirrorLink;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.AuthorizationException;

/**
 * Reads a source by change if it offers Braid's feeds, and otherwise completely, with Kafka's APIs. It checks again from
 * time to time, because the source may be upgraded or grant a permission. Owned by the link's sync thread; blocks.
 */
public final class BraidCatalog extends KafkaCatalog {
    private static final long RECHECK_NS = TimeUnit.MINUTES.toNanos(5);

    /** Shorter, because a promotion waits for the schemas. */
    private static final long DENIED_RECHECK_NS = TimeUnit.SECONDS.toNanos(30);

    private final NodeRuntime runtime;
    private final MirrorLink link;
    private final SourceSettings settings;
    private final Admin admin;
    private Optional<Feeds> feeds;
    private long recheckAtNs;
    private boolean deniesSchemas;
    private boolean announced;

    private record Feeds(FeedSession session, TopicFeed topics, OffsetFeed offsets) {}

    /** Implements {@link SourceCatalog.Factory}. */
    public BraidCatalog(NodeRuntime runtime, MirrorLink link, SourceSettings settings, Admin admin) {
        super(admin);
        this.runtime = runtime;
        this.link = link;
        this.settings = settings;
        this.admin = admin;
        open();
    }

    /** After a failure, the check stays due, so that no read succeeds while the permissions are unknown. */
    private void open() {
        deniesSchemas = false;
        announced = false;
        feeds = FeedSession.open(runtime, link, settings, () -> deniesSchemas = true)
                .map(session ->
                        new Feeds(session, new TopicFeed(session), new OffsetFeed(session, new KafkaCatalog(admin))));
        recheckAtNs = runtime.nowNs() + (deniesSchemas ? DENIED_RECHECK_NS : RECHECK_NS);
    }

    private <T> T read(Function<Feeds, T> byChange, Supplier<T> completely) {
        if (feeds.isEmpty() && runtime.nowNs() - recheckAtNs >= 0) {
            open();
        }
        try {
            return feeds.isPresent() ? byChange.apply(feeds.get()) : completely.get();
        } catch (SyncException e) {
            if (e.getCause() instanceof AuthorizationException) {
                close();
                recheckAtNs = runtime.nowNs();
            }
            throw e;
        }
    }

    @Override
    public Optional<Map<String, Map<String, String>>> rules(boolean all) {
        return read(open -> open.topics().rules(all), Optional::empty);
    }

    @Override
    public boolean topics(Predicate<String> wanted, boolean all, Consumer<List<SourceTopic>> pages) {
        return read(open -> open.topics().topics(all, pages), () -> super.topics(wanted, all, pages));
    }

    @Override
    public Optional<SchemasResponse> schemas(IntFunction<SchemasRequest> request) {
        return feeds.flatMap(open -> open.topics().schemas(request));
    }

    @Override
    public Optional<SyncErasuresResponse> erasures(IntFunction<SyncErasuresRequest> request) {
        // The source denies this request too, but its receipts then wait for this link.
        if (deniesSchemas && !announced) {
            announced = FeedSession.announce(runtime, link, settings, request);
        }
        return feeds.flatMap(open -> open.topics().erasures(request));
    }

    @Override
    public boolean deniesSchemas() {
        return deniesSchemas;
    }

    @Override
    public boolean hidesTopics() {
        return feeds.isEmpty();
    }

    /** The last copy of a promotion never relies on the feed. */
    @Override
    public boolean offsets(boolean all, boolean stable, OffsetSink sink) {
        return stable
                ? super.offsets(all, true, sink)
                : read(open -> open.offsets().read(all, sink), () -> super.offsets(all, false, sink));
    }

    @Override
    public void close() {
        feeds.ifPresent(open -> open.session().close());
        feeds = Optional.empty();
    }
}
