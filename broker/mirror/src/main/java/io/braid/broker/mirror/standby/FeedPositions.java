package io.braid.broker.mirror.standby;

import io.braid.broker.feed.BrokerView;
import io.braid.broker.feed.Change;
import io.braid.broker.feed.ChangesResponse;
import io.braid.broker.feed.ChangesResponse.Leader;
import io.braid.broker.feed.ChangesResponse.Part;
import io.braid.broker.feed.FeedCursor;
import io.braid.broker.feed.ShardPartitionsRequest.Position;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * A reader's positions in all streams of a feed. The reader queries all brokers in numbered <em>rounds</em>. After a
 * reset, it must also list the stream's entire state. A pure core, owned by one thread.
 */
final class FeedPositions {
    /**
     * The next page to list.
     *
     * @param resets the stream's number of resets when this pass started
     */
    record Listing(int stream, long journal, Position from, int resets) {}

    private static final class Stream {
        int leader;
        int epoch = -1;
        FeedCursor cursor = FeedCursor.NONE;

        /** The latest round in which the current leader reported all changes. */
        long drainedRound = -1;

        int resets;
        int resetsListed;
        int resetsAtPassStart;
        Position listFrom = Position.START;

        boolean needsListing() {
            return resets != resetsListed;
        }

        void onLeader(int broker, int leaderEpoch) {
            if (leaderEpoch > epoch || (leaderEpoch == epoch && broker != leader)) {
                leader = broker;
                epoch = leaderEpoch;
                drainedRound = -1;
            }
        }
    }

    private final Map<Integer, Stream> streams = new TreeMap<>();

    /** The latest round in which each broker responded while it held its lease. */
    private final Map<Integer, Long> leasedRounds = new TreeMap<>();

    private long version = -1;
    private List<Integer> liveBrokers = List.of();

    /** Returns the brokers to query, according to the newest metadata that any of them has reported. */
    List<Integer> liveBrokers() {
        return liveBrokers;
    }

    /** Returns the cursors of the streams that a broker leads. */
    Map<Integer, FeedCursor> cursors(int broker) {
        Map<Integer, FeedCursor> cursors = new TreeMap<>();
        streams.forEach((id, stream) -> {
            if (stream.leader == broker) {
                cursors.put(id, stream.cursor);
            }
        });
        return cursors;
    }

    /**
     * Applies a successful response, and passes its changes on. Ignores the streams of a deposed leader.
     *
     * @param broker the broker that the request was meant for
     * @return whether the broker has more changes
     */
    boolean onResponse(int broker, long round, ChangesResponse response, Consumer<Change> changes) {
        BrokerView view = response.view();
        if (view.version() >= version) {
            onMetadata(view, response.leaders());
        }
        if (view.broker() != broker) {
            return false; // a gateway has responded for a fenced broker, or an address has changed its owner
        }
        if (view.leased()) {
            leasedRounds.put(broker, round);
        }
        boolean more = false;
        for (Part part : response.parts()) {
            Stream stream = streams.get(part.stream());
            if (stream != null
                    && (part.epoch() > stream.epoch || (part.epoch() == stream.epoch && broker == stream.leader))) {
                stream.onLeader(broker, part.epoch());
                stream.cursor = part.next();
                stream.resets += part.reset() ? 1 : 0;
                if (!part.more() && view.leased()) {
                    stream.drainedRound = round;
                }
                more |= part.more();
                part.changes().forEach(changes);
            }
        }
        return more;
    }

    private void onMetadata(BrokerView view, List<Leader> leaders) {
        version = view.version();
        liveBrokers = view.liveBrokers();
        leasedRounds.keySet().retainAll(new HashSet<>(liveBrokers));
        streams.keySet().retainAll(leaders.stream().map(Leader::stream).collect(Collectors.toSet()));
        leaders.forEach(leader ->
                streams.computeIfAbsent(leader.stream(), id -> new Stream()).onLeader(leader.broker(), leader.epoch()));
    }

    /** Returns a page that the reader must request from a broker, if there is one. */
    Optional<Listing> nextListing(int broker) {
        for (Map.Entry<Integer, Stream> entry : streams.entrySet()) {
            Stream stream = entry.getValue();
            if (stream.leader == broker && stream.needsListing()) {
                int resets = stream.listFrom.equals(Position.START) ? stream.resets : stream.resetsAtPassStart;
                return Optional.of(new Listing(entry.getKey(), stream.cursor.journal(), stream.listFrom, resets));
            }
        }
        return Optional.empty();
    }

    /**
     * Records that a page was listed. A reset during a pass does not restart it but causes another, so that frequent
     * resets cannot starve the last pages.
     */
    void onListed(Listing listing, Position next) {
        Stream stream = streams.get(listing.stream());
        if (stream != null && stream.listFrom.equals(listing.from()) && stream.cursor.journal() == listing.journal()) {
            stream.listFrom = next;
            stream.resetsAtPassStart = listing.resets();
            if (next.equals(Position.START)) {
                stream.resetsListed = listing.resets();
            }
        }
    }

    /** Returns whether any stream needs listing, and assumes that the caller then reads the state of all streams. */
    boolean takeResets() {
        boolean any = streams.values().stream().anyMatch(Stream::needsListing);
        streams.values().forEach(stream -> stream.resetsListed = stream.resets);
        return any;
    }

    /**
     * Returns whether every change that was committed before a round started has been passed on. All live brokers must
     * have responded, because a broker with stale metadata does not know about a new stream or its own successor.
     */
    boolean isCurrent(long round) {
        return !liveBrokers.isEmpty()
                && liveBrokers.stream().allMatch(broker -> leasedRounds.getOrDefault(broker, -1L) >= round)
                && streams.values().stream().allMatch(stream -> stream.drainedRound >= round && !stream.needsListing());
    }
}
