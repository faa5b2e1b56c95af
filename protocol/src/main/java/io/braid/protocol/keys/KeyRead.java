package io.braid.protocol.keys;

import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The decisions of one read by key or by header. A pure core, used by one thread. */
final class KeyRead extends LeaderRounds<KeyResult> {
    /** Limits the keys of a request, apart from its first. */
    private static final int MAX_KEY_BYTES = 512 << 10;

    private final KeyQuery query;

    private final List<KeyPage> pages = new ArrayList<>();
    private long pagesBytes;

    /** The page that needs another round, or null. */
    private PageBuilder unfinished;

    KeyRead(KeyQuery query, boolean patient) {
        super(query.topic(), query.header(), patient);
        this.query = query;
    }

    @Override
    ReadKeysRequest request(int broker) {
        boolean resumes = unfinished != null;
        Optional<Cursor> from = resumes ? Optional.of(unfinished.position(last.topicId())) : query.position();
        return new ReadKeysRequest(
                        broker,
                        query.topic(),
                        requestKeys(),
                        query.partition(),
                        query.backward(),
                        resumes ? KeyQuery.NO_TIME : query.timestampMs(),
                        from.map(Cursor::topicId).orElse(Uuid.ZERO_UUID),
                        from.map(Cursor::offsets).orElse(Map.of()),
                        from.map(Cursor::epochs).orElse(Map.of()),
                        resumes ? unfinished.recordsLeft() : query.maxRecords(),
                        (int) (query.maxBytes() - pagesBytes - (resumes ? unfinished.bytes() : 0)))
                .withHeader(query.header())
                .withExpectsEarlier(!query.backward()
                        && from.filter(position -> position.trail().hasRecord()).isPresent());
    }

    @Override
    List<byte[]> nextKeys() {
        return query.header().isEmpty() ? requestKeys() : List.of();
    }

    private List<byte[]> requestKeys() {
        List<byte[]> keys = query.keys();
        int from = pages.size();
        int limit = Math.min(keys.size(), from + (unfinished == null ? KeyApis.MAX_KEYS : 1));
        int to = from + 1;
        long bytes = 0;
        while (to < limit && bytes + keys.get(to).length <= MAX_KEY_BYTES) {
            bytes += keys.get(to++).length;
        }
        return keys.subList(from, to);
    }

    @Override
    boolean hasPosition() {
        return query.position().isPresent();
    }

    @Override
    Step merge(List<ReadKeysResponse> responses) {
        int keys = Integer.MAX_VALUE;
        for (ReadKeysResponse response : responses) {
            if (!response.header().equals(query.header())) {
                return unsupported(response, "reads by header");
            }
            keys = Math.min(keys, response.results().size());
        }
        KeyPlacement placement = placement();
        for (int key = 0; key < keys; key++) {
            List<Result> results = new ArrayList<>(responses.size());
            for (ReadKeysResponse response : responses) {
                results.add(response.results().get(key));
            }
            PageBuilder page =
                    unfinished == null ? new PageBuilder(query, query.keys().get(pages.size())) : unfinished;
            page.add(results, last.topicId(), placement, query.maxBytes() - pagesBytes, pagesBytes == 0);
            unfinished = page;
            if (!page.isComplete()) {
                break;
            }
            if (page.isFull() || pages.size() + 1 == query.keys().size()) {
                return new Done();
            }
            pages.add(page.build(last.topicId()));
            pagesBytes += page.bytes();
            unfinished = null;
        }
        return new Ask(last.leaders());
    }

    @Override
    KeyResult result() {
        if (unfinished != null && (pages.isEmpty() || !unfinished.isBlank())) {
            pages.add(unfinished.build(last.topicId()));
        }
        return new KeyResult(pages, placement(), last.leaders());
    }

    private KeyPlacement placement() {
        return new KeyPlacement(
                KeyPartitioner.withId(last.partitioner()), last.partitionCount(), last.placementEpoch());
    }

    @Override
    void discard() {
        pages.clear();
        pagesBytes = 0;
        unfinished = null;
    }
}
