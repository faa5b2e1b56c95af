package io.braid.broker.mirror.standby;

import io.braid.broker.feed.FeedRequest;
import io.braid.broker.feed.FeedResponse;
import io.braid.broker.feed.RulesRequest;
import io.braid.broker.feed.RulesResponse;
import io.braid.broker.feed.SchemasRequest;
import io.braid.broker.feed.SchemasResponse;
import io.braid.broker.feed.SyncErasuresRequest;
import io.braid.broker.feed.SyncErasuresResponse;
import io.braid.broker.feed.TopicChangesRequest;
import io.braid.broker.feed.TopicChangesResponse;
import io.braid.broker.mirror.sync.SourceTopic;
import io.braid.broker.mirror.sync.SyncException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Reads the topics that changed in the source's metadata. It stays with one broker, unless that broker fails or lags
 * behind another. A changed rule counts as a change of the topics under it. Owned by the sync thread; blocks.
 */
final class TopicFeed {
    /** The maximum number of the source's rules that a link holds. */
    private static final int MAX_RULES = 200_000;

    /** The number of topics in one metadata command here. */
    private static final int TOPICS_PER_STEP = 1_000;

    /** The number of changed rules beyond which one listing of all topics replaces those by prefix. */
    private static final int MAX_STALE_PREFIXES = 200;

    private static final long PROBE_TIMEOUT_MS = 2_000;
    private static final int LAG_ATTEMPTS = 20;
    private static final long LAG_PAUSE_MS = 25;

    private final FeedSession session;
    private int broker = -1;
    private List<Integer> liveBrokers = List.of();

    /** The metadata version up to which all changes were passed on. */
    private long version = TopicChangesRequest.ALL;

    /** The newest metadata version of any page that was passed on. */
    private long pagesVersion = TopicChangesRequest.ALL;

    /** Whether pages after {@link #version} came from another broker, whose versions the current one may have skipped. */
    private boolean switchedAhead;

    private Map<String, String> defaults = Map.of();
    private NavigableMap<String, Map<String, String>> rules = new TreeMap<>();
    private long rulesHash;

    /** The rules that {@link #rules} last returned. */
    private Map<String, Map<String, String>> reportedRules = Map.of();

    /** The prefixes whose rules have changed since their topics were passed on. */
    private final Set<String> stalePrefixes = new TreeSet<>();

    TopicFeed(FeedSession session) {
        this.session = session;
    }

    /** Implements {@link SourceCatalog#rules}. */
    Optional<Map<String, Map<String, String>>> rules(boolean all) {
        chooseBroker();
        if (!all && rules.equals(reportedRules)) {
            return Optional.empty();
        }
        Stream.concat(rules.keySet().stream(), reportedRules.keySet().stream())
                .filter(prefix -> !Objects.equals(rules.get(prefix), reportedRules.get(prefix)))
                .forEach(stalePrefixes::add);
        reportedRules = rules;
        return Optional.of(rules);
    }

    /** Implements {@link SourceCatalog#topics}. */
    boolean topics(boolean all, Consumer<List<SourceTopic>> pages) {
        TopicChangesResponse state = chooseBroker();
        boolean complete = all
                || switchedAhead
                || version == TopicChangesRequest.ALL
                || !state.defaults().equals(defaults)
                || stalePrefixes.size() > MAX_STALE_PREFIXES;
        defaults = state.defaults();
        if (!complete && state.view().version() > version) {
            complete = !read(session.prefixes(), version, pages);
        }
        if (complete) {
            read(session.prefixes(), TopicChangesRequest.ALL, pages);
        } else if (!stalePrefixes.isEmpty()) {
            read(stalePrefixes.stream().flatMap(this::withinLink).toList(), TopicChangesRequest.ALL, pages);
        }
        stalePrefixes.clear();
        switchedAhead = false;
        version = state.view().version(); // later changes may have been read too, and are then read again
        return complete;
    }

    /** Implements {@link SourceCatalog#schemas}. */
    Optional<SchemasResponse> schemas(IntFunction<SchemasRequest> request) {
        return ifSupported(() -> send(request.apply(broker), SchemasResponse.class));
    }

    /** Implements {@link SourceCatalog#erasures}. */
    Optional<SyncErasuresResponse> erasures(IntFunction<SyncErasuresRequest> request) {
        SyncErasuresRequest sync = request.apply(broker);
        return ifSupported(() ->
                session.call("read the erasures", () -> session.brokers().send(sync, SyncErasuresResponse.class)));
    }

    private static <R> Optional<R> ifSupported(Supplier<R> call) {
        try {
            return Optional.of(call.get());
        } catch (SyncException e) {
            if (e.getCause() instanceof UnsupportedVersionException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Narrows a rule's prefix to the link's prefixes, outside of which the link may have no permission. */
    private Stream<String> withinLink(String prefix) {
        List<String> longer = session.prefixes().stream()
                .filter(own -> own.startsWith(prefix))
                .toList();
        return longer.isEmpty() ? Stream.of(prefix) : longer.stream();
    }

    /** Selects a broker that holds its lease and has all metadata that any broker had when this call started. */
    private TopicChangesResponse chooseBroker() {
        List<TopicChangesResponse> responses = session.call("read the changed topics", this::probeAll);
        TopicChangesResponse newest = Collections.max(
                responses, Comparator.comparingLong(one -> one.view().version()));
        liveBrokers = newest.view().liveBrokers();
        long needed = Math.max(version, newest.view().version());
        Optional<TopicChangesResponse> chosen = responses.stream()
                .filter(one -> one.view().broker() == broker && one.view().leased())
                .findFirst();
        // Brokers can have different static defaults, so a switch may cost a complete listing.
        for (int i = 0;
                i < LAG_ATTEMPTS
                        && chosen.filter(one -> one.view().version() < needed).isPresent();
                i++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LAG_PAUSE_MS));
            chosen = Optional.of(send(session.probe(broker), TopicChangesResponse.class));
        }
        TopicChangesResponse state = Stream.concat(chosen.stream(), responses.stream())
                .filter(one -> one.view().leased() && one.view().version() >= needed)
                .findFirst()
                .orElseThrow(() -> new SyncException(
                        "cannot read the changed topics, because no broker of the source reaches its controllers"));
        switchedAhead |= broker != state.view().broker() && pagesVersion > version;
        broker = state.view().broker();
        followRules(state);
        return state;
    }

    /** Returns the responses of the brokers that respond in time, or fails if none does. Runs on the event loop. */
    private CompletableFuture<List<TopicChangesResponse>> probeAll() {
        Set<Integer> targets = new TreeSet<>(liveBrokers);
        targets.addAll(session.brokers().nodes());
        List<CompletableFuture<TopicChangesResponse>> probes = targets.stream()
                .limit(FeedBrokers.MAX_BROKERS)
                .map(id -> session.brokers()
                        .send(session.probe(id), TopicChangesResponse.class)
                        .thenApply(response -> {
                            response.error().maybeThrow();
                            return response;
                        }))
                .toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(probes.toArray(CompletableFuture[]::new));
        Supplier<List<TopicChangesResponse>> arrived = () -> probes.stream()
                .filter(probe -> probe.isDone() && !probe.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
        CompletableFuture<Void> due = all.exceptionally(failure -> null);
        var deadline = session.loop().schedule(() -> due.complete(null), PROBE_TIMEOUT_MS, TimeUnit.MILLISECONDS);
        return due.thenCompose(ended -> {
                    deadline.cancel(false);
                    return arrived.get().isEmpty() ? all : due;
                })
                .handle((ended, failure) -> {
                    if (arrived.get().isEmpty()) {
                        throw failure instanceof CompletionException wrapped
                                ? wrapped
                                : new CompletionException(failure);
                    }
                    return arrived.get();
                });
    }

    /** Passes topics on, and returns false if the broker no longer knows the changes after the version. */
    private boolean read(List<String> prefixes, long afterVersion, Consumer<List<SourceTopic>> pages) {
        String after = "";
        do {
            TopicChangesResponse page =
                    send(new TopicChangesRequest(broker, prefixes, afterVersion, after), TopicChangesResponse.class);
            if (page.error() != Errors.NONE) {
                return false;
            }
            if (page.view().broker() != broker) {
                throw new SyncException("cannot read the changed topics, because a broker of the source has stopped");
            }
            followRules(page);
            pagesVersion = Math.max(pagesVersion, page.view().version());
            Map<List<String>, Map<String, String>> inherited = new HashMap<>();
            List<SourceTopic> topics = page.topics().stream()
                    .map(topic -> convert(topic, inherited))
                    .toList();
            for (int from = 0; from < topics.size(); from += TOPICS_PER_STEP) {
                pages.accept(topics.subList(from, Math.min(topics.size(), from + TOPICS_PER_STEP)));
            }
            after = advance(after, page.next());
        } while (!after.isEmpty());
        return true;
    }

    /** @param inherited caches the inherited settings by the prefixes of the matching rules */
    private SourceTopic convert(TopicChangesResponse.Entry topic, Map<List<String>, Map<String, String>> inherited) {
        if (topic.partitionCount() <= 0) {
            return SourceTopic.missing(topic.name());
        }
        SourceTopic.Settings settings = new SourceTopic.Settings(
                topic.settings(), inherited.computeIfAbsent(rulesOf(topic.name()), this::inherit));
        return new SourceTopic(
                topic.name(),
                topic.id(),
                topic.partitionCount(),
                Optional.of(settings),
                topic.replicas(),
                topic.viewable());
    }

    /** Returns the prefixes of the rules that match a name, shortest first. */
    private List<String> rulesOf(String name) {
        List<String> matching = new ArrayList<>();
        String candidate = rules.floorKey(name);
        while (candidate != null) {
            if (name.startsWith(candidate)) {
                matching.add(0, candidate);
                candidate = rules.lowerKey(candidate);
            } else {
                candidate =
                        rules.floorKey(name.substring(0, Arrays.mismatch(name.toCharArray(), candidate.toCharArray())));
            }
        }
        return matching;
    }

    private Map<String, String> inherit(List<String> prefixes) {
        Map<String, String> values = new HashMap<>(defaults);
        prefixes.forEach(prefix -> rules.get(prefix).forEach(values::replace));
        return values;
    }

    /** Reads the rules again if a response shows that they have changed. */
    private void followRules(TopicChangesResponse response) {
        if (response.rulesHash() == rulesHash) {
            return;
        }
        NavigableMap<String, Map<String, String>> found = new TreeMap<>();
        String after = "";
        do {
            RulesResponse page = send(new RulesRequest(broker, session.prefixes(), after), RulesResponse.class);
            page.rules().forEach(rule -> found.put(rule.prefix(), rule.settings()));
            if (found.size() > MAX_RULES) {
                throw new SyncException("the source has more than " + MAX_RULES
                        + " rules for the link's prefixes; divide the prefixes among several links");
            }
            after = advance(after, page.next());
        } while (!after.isEmpty());
        rules = found;
        rulesHash = response.rulesHash();
    }

    private static String advance(String cursor, String next) {
        if (!next.isEmpty() && next.compareTo(cursor) <= 0) {
            throw new SyncException("the source returned the pages of a listing out of order");
        }
        return next;
    }

    /** Fails on every error, except the one for changes that the broker no longer knows. */
    private <R extends FeedResponse> R send(FeedRequest request, Class<R> type) {
        boolean byChange =
                request instanceof TopicChangesRequest topics && topics.afterVersion() != TopicChangesRequest.ALL;
        return session.call(
                request instanceof SchemasRequest ? "read the schemas" : "read the changed topics",
                () -> session.brokers().send(request, type).thenApply(response -> {
                    if (!byChange || response.error() != Errors.OFFSET_OUT_OF_RANGE) {
                        response.error().maybeThrow();
                    }
                    return response;
                }));
    }
}
