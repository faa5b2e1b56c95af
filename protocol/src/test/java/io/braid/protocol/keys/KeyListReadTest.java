package io.braid.protocol.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.protocol.keys.ReadKeysResponse.Listed;
import io.braid.protocol.keys.ReadKeysResponse.ListedKey;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Merges the keys of three leaders that stop at random points. Each leader has one partition, and each key one byte. */
class KeyListReadTest {
    private static final List<Integer> BROKERS = List.of(0, 1, 2);
    private static final Uuid TOPIC = new Uuid(1, 2);

    private final List<NavigableMap<Integer, KeyRecord>> leaders = new ArrayList<>();
    private Random random;

    static IntStream seeds() {
        return IntStream.range(0, 50);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void pagesHaveEachLiveKeyOnceWithItsNewestRecord(int seed) {
        random = new Random(seed);
        Map<Integer, KeyRecord> expected = new TreeMap<>();
        for (int broker : BROKERS) {
            leaders.add(new TreeMap<>());
            for (int left = random.nextInt(100); left > 0; left--) {
                byte[] value = random.nextInt(3) == 0 ? null : new byte[0];
                leaders.get(broker)
                        .put(
                                random.nextInt(100),
                                new KeyRecord(broker, left, 0, random.nextInt(3), false, 50, value, new byte[1], null));
            }
            leaders.get(broker)
                    .forEach((key, record) -> expected.merge(
                            key, record, (old, next) -> old.timestampMs() > next.timestampMs() ? old : next));
        }
        boolean withTombstones = seed % 5 == 0;
        expected.values().removeIf(record -> record.value() == null && !withTombstones);

        List<Map.Entry<Integer, KeyRecord>> found = new ArrayList<>();
        Optional<KeyListPosition> after = Optional.empty();
        do {
            KeyListQuery query = new KeyListQuery(
                    "t", new byte[0], after, 1 + random.nextInt(20), true, 1 + random.nextInt(3000), withTombstones);
            KeyListRead read = new KeyListRead(query, false);
            while (read.onResponses(BROKERS.stream()
                            .map(broker -> respond(read.request(broker)))
                            .toList())
                    instanceof LeaderRounds.Ask) {}
            KeyList page = read.result();
            assertThat(page.keys()).hasSizeLessThanOrEqualTo(query.limit());
            assertThat(page.keys().size() <= 1
                            || page.keys().size() * (50 + KeyRecord.OVERHEAD_BYTES) <= query.maxBytes())
                    .isTrue();
            page.keys().forEach(listed -> found.add(Map.entry((int) listed.key()[0], listed.latest())));
            after = page.next().map(next -> KeyListPosition.parse(next.toText()));
        } while (after.isPresent());

        assertThat(found).isEqualTo(List.copyOf(expected.entrySet()));
    }

    private ReadKeysResponse respond(ReadKeysRequest request) {
        ReadKeysRequest.Listing listing = request.listing().orElseThrow();
        List<ListedKey> all = leaders.get(request.broker()).entrySet().stream()
                .map(entry -> new ListedKey(new byte[] {entry.getKey().byteValue()}, entry.getValue(), 0))
                .filter(listed -> Arrays.compareUnsigned(listed.key(), listing.from()) >= 0)
                .toList();
        List<ListedKey> some =
                all.stream().limit(1L + random.nextInt(listing.limit())).toList();
        Optional<byte[]> next = some.size() == all.size()
                ? Optional.empty()
                : Optional.of(KeyTerms.after(some.get(some.size() - 1).key()));
        return ofRelease050(request.broker(), BROKERS).withListed(Optional.of(new Listed(some, next, false)));
    }

    private static ReadKeysResponse ofRelease050(int broker, List<Integer> all) {
        return new ReadKeysResponse(Errors.NONE, "", -1, 0, broker, TOPIC, 0, 3, 0, 1, all, List.of());
    }

    @Test
    void brokerThatIgnoresTheListingOrTheHeaderFailsTheRead() {
        List<LeaderRounds<?>> reads = List.of(
                new KeyListRead(new KeyListQuery("t", new byte[0], Optional.empty(), 1, false, 1), true),
                new KeyRead(KeyQuery.history("t", new byte[1], 1).ofHeader("h"), true));
        for (LeaderRounds<?> read : reads) {
            assertThat(read.onResponses(List.of(ofRelease050(0, List.of(0)))))
                    .isInstanceOfSatisfying(
                            LeaderRounds.Failed.class,
                            failed -> assertThat(failed.cause().error()).isEqualTo(Errors.UNSUPPORTED_VERSION));
        }
    }
}
