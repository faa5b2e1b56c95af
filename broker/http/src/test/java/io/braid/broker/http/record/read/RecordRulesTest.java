package io.braid.broker.http.record.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.braid.broker.http.ResponseBuffer;
import io.braid.broker.http.api.HttpError;
import io.braid.broker.http.record.format.ByteSearch;
import io.braid.broker.http.record.format.JsonText;
import io.braid.broker.http.record.format.StoredRecord;
import io.braid.broker.http.record.format.StoredRecord.Bytes;
import io.braid.broker.http.record.format.ValueFormat;
import io.braid.broker.http.record.write.NewRecord;
import io.braid.broker.http.record.write.RecordParser;
import io.braid.broker.reader.Fetched;
import io.braid.broker.reader.FetchedRecordScan;
import io.braid.protocol.Principal;
import io.braid.protocol.limit.ConcurrencyLimiter;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how records are parsed, filtered, merged and formatted. */
class RecordRulesTest {

    // ---- values

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "AUTO   | hello            | \"hello\"",
                "AUTO   | {\"a\": 1.50}    | {\"a\": 1.50}",
                "AUTO   | [1]              | [1]",
                "AUTO   | 17               | \"17\"",
                "AUTO   | {\"a\": 1        | \"{\\\"a\\\": 1\"",
                "AUTO   | {} {}            | \"{} {}\"",
                "AUTO   | {\"base64\":\"\"}| \"{\\\"base64\\\":\\\"\\\"}\"",
                "JSON   | 17               | 17",
                "JSON   | hello            | \"hello\"",
                "TEXT   | {\"a\": 1}       | \"{\\\"a\\\": 1}\"",
                "BASE64 | hello            | {\"base64\":\"aGVsbG8=\"}",
            })
    void valueIsWrittenInTheRequestedFormat(ValueFormat format, String value, String shown) {
        assertThat(show(format, value.getBytes(StandardCharsets.UTF_8), 1000)).isEqualTo(shown);
    }

    @Test
    void binaryValuesUseBase64AndTruncationKeepsCharactersIntact() {
        assertThat(show(ValueFormat.AUTO, new byte[] {0, 1}, 10)).isEqualTo("{\"base64\":\"AAE=\"}");
        assertThat(show(ValueFormat.AUTO, new byte[] {(byte) 0xff}, 10)).isEqualTo("{\"base64\":\"/w==\"}");
        assertThat(show(ValueFormat.AUTO, new byte[] {0x7f}, 10)).isEqualTo("{\"base64\":\"fw==\"}");
        assertThat(show(ValueFormat.AUTO, new byte[] {'[', '"', 0x7f, '"', ']'}, 10))
                .isEqualTo("[\"\177\"]");
        byte[] umlauts = "äöü€".getBytes(StandardCharsets.UTF_8);
        assertThat(show(ValueFormat.AUTO, umlauts, 3)).isEqualTo("\"ä\"");
        assertThat(show(ValueFormat.AUTO, umlauts, 8)).isEqualTo("\"äöü\"");
        assertThat(show(ValueFormat.AUTO, umlauts, 9)).isEqualTo("\"äöü€\"");
        assertThat(show(ValueFormat.AUTO, "{\n\"a\":\r\n1}".getBytes(StandardCharsets.UTF_8), 99))
                .as("events require a single line")
                .isEqualTo("{ \"a\":  1}");
    }

    private static String show(ValueFormat format, byte[] value, int max) {
        ResponseBuffer text = new ResponseBuffer();
        format.write(text, Bytes.of(ByteBuffer.wrap(value), max));
        return new String(text.toByteArray(), StandardCharsets.UTF_8);
    }

    // ---- positions

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"0:17,3:5|0:17,3:5", "{\"0\":17, \"3\":5}|0:17,3:5", "2:0|2:0"})
    void positionsRoundTrip(String given, String text) {
        assertThat(Positions.isPositions(given)).isTrue();
        assertThat(Positions.text(Positions.parse(given))).isEqualTo(text);
    }

    @Test
    void packedPositionsAndTemplatesRoundTrip() {
        Random random = new Random(1);
        for (int round = 0; round < 2000; round++) {
            Map<Integer, Long> offsets = new TreeMap<>();
            long bound = List.of(2L, 100_000L, 1_000_000_000_000_000_000L).get(round % 3);
            int partition = random.nextInt(2) * random.nextInt(1_000_000);
            for (int left = random.nextInt(RecordQuery.MAX_PARTITIONS); left >= 0; left--) {
                partition += random.nextInt(10) == 0 ? 1 + random.nextInt(1000) : 1;
                offsets.put(partition, random.nextLong(bound));
            }
            assertThat(Positions.parse(PartitionRunsText.text(offsets))).isEqualTo(offsets);

            int varied = List.copyOf(offsets.keySet()).get(random.nextInt(offsets.size()));
            String packed = Positions.Template.of(offsets, varied, true).at(17);
            String plain = Positions.Template.of(offsets, varied, false).at(17);
            offsets.put(varied, 17L);
            assertThat(Positions.parse(packed)).isEqualTo(offsets);
            assertThat(plain).isEqualTo(Positions.text(offsets));
        }
    }

    @Test
    void packedFormatIsStable() {
        Map<Integer, Long> offsets = new TreeMap<>(Map.of(0, 17L, 1, 16L, 3, 5L, 4, 5L));

        assertThat(PartitionRunsText.text(offsets)).isEqualTo("p.RAMpAQE");
    }

    @Test
    void malformedPositionsAreRejected() {
        // The packed ones are truncated, negative, too long, and followed by no pair.
        for (String text : List.of(
                "0",
                "0:",
                ":1",
                "a:1",
                "0:1,",
                "0:-1",
                "{0:1",
                "1234567890:1",
                "p.*",
                "p.Ag",
                "p.Aw",
                "p.AgD__wM",
                "p.RA,1")) {
            assertThatThrownBy(() -> Positions.parse(text)).as(text).isInstanceOf(HttpError.class);
        }
    }

    // ---- transactions

    @Test
    void abortedAndControlRecordsAreSkipped() {
        List<MemoryRecords> log = List.of(
                transactional(0, 7, "aborted"),
                transactional(1, 8, "committed"),
                MemoryRecords.withRecords(
                        2, Compression.NONE, new SimpleRecord("plain".getBytes(StandardCharsets.UTF_8))),
                end(3, 7, ControlRecordType.ABORT),
                end(4, 8, ControlRecordType.COMMIT),
                transactional(5, 7, "later"));
        ByteBuffer all = ByteBuffer.allocate(
                log.stream().mapToInt(MemoryRecords::sizeInBytes).sum());
        log.forEach(one -> all.put(one.buffer()));
        all.flip();
        List<String> shown = new ArrayList<>();
        long next = FetchedRecordScan.forEach(
                all,
                List.of(new AbortedTransaction().setProducerId(7).setFirstOffset(0)),
                0,
                record ->
                        shown.add(StandardCharsets.UTF_8.decode(record.value()).toString()),
                (offset, timestampMs, size) -> shown.add("large"));
        assertThat(shown).containsExactly("committed", "plain", "later");
        assertThat(next).isEqualTo(6);
    }

    /** The batch has only a few KiB but decompresses to more than the limit. */
    @Test
    void recordThatDecompressesBeyondTheLimitBecomesAPlaceholder() {
        MemoryRecords log = MemoryRecords.withRecords(
                5, Compression.gzip().build(), new SimpleRecord(9, null, new byte[Fetched.MAX_BYTES + 1]));
        List<String> shown = new ArrayList<>();
        long next = FetchedRecordScan.forEach(
                log.buffer(),
                List.of(),
                0,
                record -> shown.add("read"),
                (offset, timestampMs, size) -> shown.add(offset + " at " + timestampMs));
        assertThat(shown).containsExactly("5 at 9");
        assertThat(next).isEqualTo(6);
    }

    @Test
    void recordWithTooManyHeadersBecomesAPlaceholder() {
        Header[] headers = new Header[FetchedRecordScan.MAX_HEADERS + 1];
        Arrays.fill(headers, new RecordHeader("", null));
        MemoryRecords log =
                MemoryRecords.withRecords(5, Compression.NONE, new SimpleRecord(9, null, new byte[1], headers));
        List<String> shown = new ArrayList<>();

        FetchedRecordScan.forEach(
                log.buffer(),
                List.of(),
                0,
                record -> shown.add("read"),
                (offset, timestampMs, size) -> shown.add("large"));

        assertThat(shown).containsExactly("large");
    }

    private static MemoryRecords transactional(long offset, long producer, String value) {
        return MemoryRecords.withTransactionalRecords(
                offset,
                Compression.NONE,
                producer,
                (short) 0,
                0,
                0,
                new SimpleRecord(value.getBytes(StandardCharsets.UTF_8)));
    }

    private static MemoryRecords end(long offset, long producer, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, 0, 0, producer, (short) 0, new EndTransactionMarker(type, 0));
    }

    // ---- merging by timestamp

    /** Each record is emitted exactly once and in timestamp order, regardless of fetch order and page boundaries. */
    @Test
    void partitionsAreMergedWithoutGapAcrossPages() {
        for (int seed = 0; seed < 200; seed++) {
            Random random = new Random(seed);
            List<List<StoredRecord>> partitions = new ArrayList<>();
            int count = 0;
            Map<Integer, Long> from = new TreeMap<>();
            Map<Integer, Long> ends = new TreeMap<>();
            for (int partition = 0; partition < 1 + random.nextInt(4); partition++) {
                List<StoredRecord> records = new ArrayList<>();
                long timestamp = random.nextInt(5);
                for (int offset = 0; offset < random.nextInt(12); offset++) {
                    records.add(StoredRecord.large(partition, offset, timestamp, 1));
                    timestamp += random.nextInt(4);
                }
                partitions.add(records);
                count += records.size();
                from.put(partition, 0L);
                ends.put(partition, (long) records.size());
            }
            List<StoredRecord> read = new ArrayList<>();
            while (read.size() < count) {
                RecordMerge page = new RecordMerge(from, ends);
                for (int limit = 1 + random.nextInt(6); limit > 0 && !page.atEnd(); limit--) {
                    for (Map<Integer, Long> wanted = page.wanted(); !wanted.isEmpty(); wanted = page.wanted()) {
                        wanted.forEach((partition, offset) -> {
                            long until = Math.min(ends.get(partition), offset + 1 + random.nextInt(3));
                            partitions
                                    .get(partition)
                                    .subList(offset.intValue(), (int) until)
                                    .forEach(page::add);
                            page.markScanned(partition, until);
                        });
                    }
                    page.poll().ifPresent(read::add);
                }
                from = page.positions();
            }
            assertThat(read).as("seed " + seed).doesNotHaveDuplicates().hasSize(count);
            assertThat(read)
                    .as("seed " + seed)
                    .isSortedAccordingTo((a, b) -> Long.compare(a.timestampMs(), b.timestampMs()));
        }
    }

    // ---- writing

    @Test
    void parserPreservesNumbersAndNamesInvalidFields() {
        NewRecord record = parse("{\"value\": {\"price\": 1.50, \"id\": 12345678901234567890}}")
                .get(0);
        assertThat(StandardCharsets.UTF_8.decode(record.record().value()).toString())
                .isEqualTo("{\"price\":1.50,\"id\":12345678901234567890}");
        assertThat(record.record().timestamp()).isEqualTo(5);
        Map<String, String> wrong = Map.of(
                "{\"records\": []}", "records",
                "{\"records\": [{\"value\": 1}, {\"key\": 1}]}", "records[1].value",
                "{\"value\": 1, \"vlaue\": 2}", "vlaue",
                "{\"value\": 1, \"partition\": 1.5}", "partition",
                "{\"value\": {\"base64\": \"*\"}}", "value");
        for (Map.Entry<String, String> one : wrong.entrySet()) {
            assertThatThrownBy(() -> parse(one.getKey()))
                    .isInstanceOf(HttpError.class)
                    .hasMessageContaining(one.getValue());
        }
    }

    private static List<NewRecord> parse(String body) {
        return RecordParser.parse(
                new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)),
                5,
                (part, json, headers, path) -> json);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    "tëxt"                          | tëxt
                    17                              | 17
                    true                            | true
                    { }                             | {}
                    0.00000001                      | 0.00000001
                    [-0.0, 0.00000000, 1e99999999999] | [-0.0,0.00000000,1e99999999999]
                    {"𠮷 田": "\\u00fc\\/ \\ud83d"}  | {"𠮷 田":"\\u00fc\\/ \\ud83d"}
                    ["\\\\", " \\" ", 1]            | ["\\\\"," \\" ",1]
                    "\\ud83c\\udf3b"                | 🌻
                    { "base64" : "YWI\\u003d" }     | ab
                    [1, [2, {"a": null}], "b"]      | [1,[2,{"a":null}],"b"]
                    {"base64": "YWI="}              | ab
                    {"base64": "YWI=", "more": [1]} | {"base64":"YWI=","more":[1]}
                    {"base64": {"a": 1}}            | {"base64":{"a":1}}
                    {"a": 1, "base64": "YWI="}      | {"a":1,"base64":"YWI="}
                    """)
    void valuesAreCopiedAsCompactJson(String value, String stored) {
        SimpleRecord record =
                parse("{\"value\": " + value + ", \"key\": \"k\"}").get(0).record();
        assertThat(StandardCharsets.UTF_8.decode(record.value()).toString()).isEqualTo(stored);
        assertThat(StandardCharsets.UTF_8.decode(record.key()).toString()).isEqualTo("k");
    }

    @Test
    void valuesKeepTheirBytesAtEveryPositionOfALongBody() {
        Random random = new Random(1);
        List<String> values = new ArrayList<>();
        for (int i = 0; i < RecordParser.MAX_RECORDS; i++) {
            values.add("{\"" + "aü€🌻".repeat(random.nextInt(9)) + "\":[" + random.nextInt(1 << (i % 30)) + "]}");
        }

        List<NewRecord> records =
                parse("\uFEFF{\"records\": [{\"value\":" + String.join("}, {\"value\": ", values) + "}]}");

        assertThat(records)
                .map(one -> StandardCharsets.UTF_8.decode(one.record().value()).toString())
                .isEqualTo(values);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    {"n": "m\\u00FCller \\ud83c\\udf3b"} | {"n": "müller 🌻"}
                    ["a\\/b \\"c\\" \\\\u00fc"]          | ["a/b "c" \\u00fc"]
                    "\\u00f \\x \\u00                    | "\\u00f \\x \\u00
                    C:\\temp\\u00fc                      | C:\\temp\\u00fc
                    """)
    void escapesAreResolvedOnlyInJson(String stored, String searched) {
        assertThat(JsonText.unescape(StandardCharsets.UTF_8.encode(stored)))
                .isEqualTo(StandardCharsets.UTF_8.encode(searched));
    }

    @Test
    void longStringKeepsItsSurrogatePairs() {
        String text = "a" + "🌻".repeat(100_000);
        SimpleRecord record = parse("{\"value\": \"" + text + "\"}").get(0).record();
        assertThat(StandardCharsets.UTF_8.decode(record.value()).toString()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{}",
                "{'value': [1",
                "{'value': {'base64'",
                "{'value': 1} 2",
                "{'value': 1, 'value': 2}",
                "{'value': '\\ud83d'}",
                "{'value': 1, 'key': 'a\\udc00b'}",
                "{'value': 1, 'headers': {'\\ud83d': 1}}",
                "{'value': 1, 'headers': [{'name': '\\ud83da'}]}",
                "{'value': 1, 'records': []}",
                "{'records': [{'value': 1}], 'value': 1}",
                "{'records': [1]}",
                "{'value': 1, 'partition': 4294967296}",
                "{'value': 1, 'timestamp': -1}",
                "{'value': 1, 'timestamp': '1969-12-31T00:00:00Z'}",
                "{'value': 1, 'headers': [1]}",
                "{'value': 1, 'headers': [{'value': 1}]}",
                "{'value': 1, 'headers': 1}"
            })
    void invalidBodyIsRejected(String body) {
        assertThatThrownBy(() -> parse(body.replace('\'', '"'))).isInstanceOf(HttpError.class);
    }

    @Test
    void searchAgreesWithStringContains() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String text = Integer.toBinaryString(random.nextInt(1 << 20)).substring(1);
            String wanted =
                    Integer.toBinaryString(random.nextInt(1 << (1 + i % 8))).substring(1);
            assertThat(new ByteSearch(wanted.getBytes(StandardCharsets.UTF_8))
                            .occursIn(StandardCharsets.UTF_8.encode(text)))
                    .as("%s in %s", wanted, text)
                    .isEqualTo(text.contains(wanted));
        }
    }

    @Test
    void waitingUsersTakeTurns() {
        ConcurrencyLimiter turns = new ConcurrencyLimiter(1);
        CompletableFuture<Void> running = new CompletableFuture<>();
        var first = turns.submit(new Principal("User", "a"), () -> running);
        List<String> order = new ArrayList<>();
        for (String user : List.of("a", "a", "a", "b")) {
            var unused =
                    turns.submit(new Principal("User", user), () -> CompletableFuture.completedFuture(order.add(user)));
        }
        running.complete(null);
        assertThat(first).isDone();
        assertThat(order).containsExactly("a", "b", "a", "a");
    }
}
