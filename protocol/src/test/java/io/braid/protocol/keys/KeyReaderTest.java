package io.braid.protocol.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.protocol.cursor.Cursor;
import io.braid.protocol.keys.ReadKeysResponse.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads from fake brokers, each of which leads the partition with its own id, and stops wherever it likes. */
class KeyReaderTest {
    private static final List<Integer> BROKERS = List.of(0, 1, 2);
    private static final int KEYS = 6;
    private static final long TIMEOUT_MS = 60_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pagesAreTheMergeOfAllPartitionsWhateverTheLimitsAndFaults(boolean backward) {
        for (int seed = 0; seed < 500; seed++) {
            Brokers brokers = new Brokers(seed);
            brokers.faults = brokers::randomFault;
            KeyQuery query = KeyQuery.history("t", key(0), 1)
                    .backward(backward)
                    .withLimits(1 + brokers.random.nextInt(12), 1 + brokers.random.nextInt(1_500));
            List<KeyRecord> found = new ArrayList<>();
            KeyPage page = null;
            do {
                boolean first = page == null;
                page = brokers.read(
                                first
                                        ? query
                                        : query.from(Cursor.parse(page.next().toText(key(0)), key(0))),
                                false)
                        .page();
                found.addAll(page.records());

                assertThat(page.next().epochs()).isEqualTo(Map.of(0, 3, 1, 3, 2, 3));
                assertThat(page.records()).hasSizeLessThanOrEqualTo(query.maxRecords());
                assertThat(page.records().size() == 1 || bytes(page) <= query.maxBytes())
                        .isTrue();
                assertThat(page.more() && page.records().isEmpty()).isFalse();
                assertThat(page.version().map(KeyVersion::offset).orElse(null))
                        .as("seed %d", seed)
                        .isEqualTo((backward ? first : !page.more()) ? brokers.lastOffset(0) : null);
            } while (page.more());

            assertThat(found).as("seed %d", seed).isEqualTo(brokers.merged(0, backward));
        }
    }

    @Test
    void timeoutNamesTheFailureThatCausedTheRetries() {
        for (int seed = 0; seed < 100; seed++) {
            Brokers brokers = new Brokers(seed);
            brokers.faults = (request, response) -> {
                brokers.nowMs += brokers.random.nextInt(5_000);
                return response.broker() == 2
                        ? new ReadKeysResponse(Errors.KAFKA_STORAGE_ERROR, "offsets 1..1 are corrupt", -1, 0)
                        : response;
            };

            assertThatThrownBy(() -> brokers.read(KeyQuery.history("t", key(0), 1), false))
                    .as("seed %d", seed)
                    .hasMessageContaining("offsets 1..1");
        }
    }

    @Test
    void manyKeysGetAPrefixOfTheirLatestRecords() {
        for (int seed = 0; seed < 500; seed++) {
            Brokers brokers = new Brokers(seed);
            brokers.faults = brokers::randomFault;
            List<byte[]> keys =
                    IntStream.range(0, KEYS).mapToObj(KeyReaderTest::key).toList();
            int maxBytes = 1 + brokers.random.nextInt(1_500);

            List<KeyPage> pages = brokers.read(KeyQuery.latest("t", keys).withLimits(1, maxBytes), false)
                    .pages();

            for (int key = 0; key < pages.size(); key++) {
                assertThat(pages.get(key).records())
                        .as("seed %d", seed)
                        .isEqualTo(brokers.merged(key, true).stream().limit(1).toList());
                assertThat(pages.get(key).version().orElseThrow().offset()).isEqualTo(brokers.lastOffset(key));
            }
            long bytes = pages.stream().mapToLong(KeyReaderTest::bytes).sum();
            assertThat(bytes).isLessThanOrEqualTo(Math.max(maxBytes, Brokers.RECORD_BYTES));
            assertThat(pages.size() == KEYS || bytes + Brokers.RECORD_BYTES > maxBytes)
                    .isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "TOPIC_AUTHORIZATION_FAILED, -1, true, NEVER",
        "CORRUPT_MESSAGE, -1, true, NEVER",
        "INVALID_CONFIG, -1, false, NEVER",
        "INVALID_CONFIG, -1, true, BRIEFLY",
        "UNKNOWN_TOPIC_OR_PARTITION, -1, true, BRIEFLY",
        "OFFSET_NOT_AVAILABLE, 40, false, NEVER",
        "OFFSET_NOT_AVAILABLE, 40, true, ALWAYS",
        "OFFSET_NOT_AVAILABLE, -1, false, ALWAYS",
        "THROTTLING_QUOTA_EXCEEDED, -1, false, NEVER",
        "THROTTLING_QUOTA_EXCEEDED, -1, true, ALWAYS",
        "NOT_LEADER_OR_FOLLOWER, -1, false, ALWAYS"
    })
    void errorDecidesHowLongAReadIsRetried(Errors error, int percent, boolean patient, String retried) {
        Brokers brokers = new Brokers(0);
        brokers.faults = (request, response) -> new ReadKeysResponse(error, "cause", percent, 0);

        assertThatThrownBy(() -> brokers.read(KeyQuery.history("t", key(0), 1), patient))
                .isInstanceOfSatisfying(KeyReadException.class, failure -> {
                    assertThat(failure.error()).isEqualTo(error);
                    assertThat(failure.buildPercent()).isEqualTo(percent);
                })
                .hasMessage("cause");

        assertThat(brokers.nowMs == 0 ? "NEVER" : brokers.nowMs < TIMEOUT_MS ? "BRIEFLY" : "ALWAYS")
                .isEqualTo(retried);
    }

    @Test
    void readStartsAgainIfItsTopicIsReplaced() {
        Brokers brokers = new Brokers(1);
        Uuid replacement = new Uuid(9, 9);
        brokers.faults = (request, response) -> {
            if (!request.positionTopicId().equals(Uuid.ZERO_UUID) && !brokers.topicId.equals(replacement)) {
                brokers.topicId = replacement;
                return new ReadKeysResponse(KeyReadException.FOREIGN_POSITION, "", -1, 0);
            }
            return response;
        };

        KeyPage page = brokers.read(KeyQuery.history("t", key(0), 100), false).page();

        assertThat(page.next().topicId()).isEqualTo(replacement);
        assertThat(page.records()).isEqualTo(brokers.merged(0, false));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "!", "AQ", "AgAAAAAAAAABAAAAAAAAAAEA", "AQAAAAAAAAAAAAAAAAAAAAAAAAAAAA"})
    void malformedPositionIsNamed(String text) {
        assertThatThrownBy(() -> Cursor.parse(text, key(0)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("'" + text + "' is not a position");
    }

    private static byte[] key(int number) {
        return new byte[] {(byte) number};
    }

    private static long bytes(KeyPage page) {
        return page.records().stream().mapToLong(KeyRecord::chargedBytes).sum();
    }

    /** A topic in which partition 0 is the home of every key, and timestamps are disordered and often equal. */
    private static final class Brokers implements KeyReader.Transport {
        static final int RECORD_BYTES = 10 + KeyRecord.OVERHEAD_BYTES;
        private static final int END = 20;

        final Random random;
        final Map<List<Integer>, List<KeyRecord>> records = new HashMap<>();
        final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        BiFunction<ReadKeysRequest, ReadKeysResponse, ReadKeysResponse> faults;
        Uuid topicId = new Uuid(7, 7);
        long nowMs;

        Brokers(int seed) {
            random = new Random(seed * 7919L);
            for (int key = 0; key < KEYS; key++) {
                for (int partition : BROKERS) {
                    double density = random.nextInt(3) * 0.3;
                    records.put(
                            List.of(key, partition),
                            IntStream.range(0, END)
                                    .filter(offset -> random.nextDouble() < density)
                                    .mapToObj(offset -> new KeyRecord(
                                            partition,
                                            offset,
                                            0,
                                            offset + random.nextInt(5),
                                            false,
                                            10,
                                            null,
                                            key(0),
                                            null))
                                    .toList());
                }
            }
        }

        KeyResult read(KeyQuery query, boolean patient) {
            CompletableFuture<KeyResult> result = KeyReader.read(query, this, TIMEOUT_MS, patient);
            while (!result.isDone()) {
                tasks.remove().run();
            }
            try {
                return result.join();
            } catch (CompletionException e) {
                throw (RuntimeException) e.getCause();
            }
        }

        Long lastOffset(int key) {
            return records.get(List.of(key, 0)).stream()
                    .mapToLong(KeyRecord::offset)
                    .max()
                    .orElse(KeyVersion.NO_RECORD);
        }

        /** Sorts the records by the most extreme timestamp that their partition has reached. */
        List<KeyRecord> merged(int key, boolean backward) {
            Map<KeyRecord, Long> ranks = new HashMap<>();
            List<KeyRecord> all = new ArrayList<>();
            for (int partition : BROKERS) {
                long rank = Long.MIN_VALUE;
                for (KeyRecord record : inDirection(key, partition, backward)) {
                    rank = Math.max(rank, (backward ? -1 : 1) * (record.timestampMs() * 10 + partition));
                    ranks.put(record, rank);
                    all.add(record);
                }
            }
            all.sort((one, other) -> Long.compare(ranks.get(one), ranks.get(other)));
            return all;
        }

        private List<KeyRecord> inDirection(int key, int partition, boolean backward) {
            List<KeyRecord> ordered = new ArrayList<>(records.get(List.of(key, partition)));
            if (backward) {
                Collections.reverse(ordered);
            }
            return ordered;
        }

        ReadKeysResponse randomFault(ReadKeysRequest request, ReadKeysResponse response) {
            return switch (random.nextInt(40)) {
                case 0 -> KeyReader.lost("lost");
                case 1 -> response(response.broker(), random.nextLong(), List.of()); // has other metadata
                case 2 -> respond(request, (response.broker() + 1) % 3); // a gateway stands in
                default -> response;
            };
        }

        @Override
        public CompletableFuture<ReadKeysResponse> send(ReadKeysRequest request) {
            ReadKeysResponse response = respond(request, request.broker() < 0 ? random.nextInt(3) : request.broker());
            return CompletableFuture.completedFuture(faults.apply(request, response));
        }

        private ReadKeysResponse respond(ReadKeysRequest request, int broker) {
            return response(
                    broker,
                    1,
                    request.keys().stream()
                            .limit(1 + random.nextInt(KEYS))
                            .map(key -> result(request, key[0], broker))
                            .toList());
        }

        private ReadKeysResponse response(int broker, long layout, List<Result> results) {
            return new ReadKeysResponse(Errors.NONE, "", -1, 0, broker, topicId, 1, 3, 1, layout, BROKERS, results);
        }

        /** Examines a random number of offsets. */
        private Result result(ReadKeysRequest request, int key, int partition) {
            boolean backward = request.backward();
            long start = request.positionTopicId().equals(Uuid.ZERO_UUID)
                    ? (backward ? END : 0)
                    : request.position().getOrDefault(partition, 0L);
            int work = 1 + random.nextInt(END);
            long stop = backward ? Math.max(0, start - work) : Math.min(END, start + work);
            List<KeyRecord> found = inDirection(key, partition, backward).stream()
                    .filter(record ->
                            record.offset() >= Math.min(start, stop) && record.offset() < Math.max(start, stop))
                    .toList();
            boolean more = stop != (backward ? 0 : END);
            long lastOffset = Result.UNKNOWN;
            if (partition == 0 && backward && !found.isEmpty()) {
                lastOffset = found.get(0).offset();
            } else if (partition == 0 && !more) {
                lastOffset = backward ? KeyVersion.NO_RECORD : lastOffset(key);
            }
            return new Result(
                    found,
                    Map.of(partition, stop),
                    Map.of(partition, 3),
                    more,
                    false,
                    false,
                    false,
                    lastOffset,
                    -1,
                    -1,
                    -1,
                    false,
                    false,
                    false,
                    0,
                    false);
        }

        @Override
        public List<Integer> guessLeaders(List<byte[]> keys) {
            return List.of(BROKERS, List.of(KeyApis.ANY_BROKER), List.of(2, 1)).get(random.nextInt(3));
        }

        @Override
        public void schedule(long delayMs, Runnable task) {
            nowMs += delayMs;
            tasks.add(task);
        }

        @Override
        public long nowMs() {
            return nowMs;
        }
    }
}
