package io.braid.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.chaos.history.HistoryFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Small histories of the feature mix. Each anomaly has a history that shows it, next to the legal histories that resemble it.
 * The view shows the topics with the prefix "m."; "table" is compacted.
 */
class MixCheckerTest {
    private static final String IN_TXN = "'transaction':'9.0'";
    private static final String EXPIRES = "'kept-ms':100";
    private static final String KEY = "'key':'k'";

    static Stream<Arguments> isolation() {
        String write = write(1, "m.a", 10, "ok", 0, IN_TXN);
        String early = read("r", true, 25, 0, 1, "0=1 m.a@0");
        String late = read("r", true, 50, 0, 1, "0=1 m.a@0");
        return Stream.of(
                valid("committed record", write, transaction(30, "ok"), late),
                valid("commit of unknown outcome", write, transaction(30, "info"), late),
                valid("read before the commit response", write, transaction(24, "ok"), early),
                valid(
                        "aborted record with read_uncommitted only",
                        write,
                        transaction(-1, "fail"),
                        read("u", false, 25, 0, 1, "0=1 m.a@0"),
                        read("r", true, 50, 0, 2),
                        finalView()),
                invalid("aborted record", Anomaly.ABORTED_READ, write, transaction(-1, "fail"), late),
                invalid("open transaction", Anomaly.UNCOMMITTED_READ, write, transaction(30, "ok"), early));
    }

    static Stream<Arguments> records() {
        String write = write(1, "m.a", 10, "ok", 0);
        return Stream.of(
                invalid("never sent", Anomaly.FABRICATED, read("r", true, 50, 0, 1, "0=1 m.a@0")),
                invalid("another topic", Anomaly.FABRICATED, write, read("r", true, 50, 0, 1, "0=1 m.b@0")),
                invalid("another offset", Anomaly.INCONSISTENT_OFFSETS, write, read("r", true, 50, 0, 1, "0=1 m.a@7")),
                invalid("stored twice", Anomaly.DUPLICATE, write, read("r", true, 50, 0, 2, "0=1 m.a@0", "1=1 m.a@1")),
                valid(
                        "retry after the first copy expired with its topic",
                        write(1, "m.a", 10, "info", -1, EXPIRES),
                        read("r", true, 50, 0, 1, "0=1 m.a@0"),
                        read("r", true, 500, 1, 9, "8=1 m.a@0")));
    }

    static Stream<Arguments> polls() {
        String one = write(1, "m.a", 10, "ok", 0, EXPIRES);
        String two = write(2, "m.a", 11, "ok", 1, EXPIRES);
        String both = read("r", true, 30, 0, 9, "3=1 m.a@0", "5=2 m.a@1");
        return Stream.of(
                invalid("empty batch skips records", Anomaly.POLL_SKIP, one, two, both, read("r", true, 109, 0, 9)),
                invalid("one skipped", Anomaly.POLL_SKIP, one, two, both, read("r", true, 40, 0, 9, "5=2 m.a@1")),
                valid("skipped after expiry", one, two, both, read("r", true, 111, 0, 9)),
                valid("range between the records", one, two, both, read("r", true, 40, 4, 5)),
                invalid("before the position", Anomaly.NONMONOTONIC_POLL, one, read("r", true, 30, 4, 9, "3=1 m.a@0")),
                invalid(
                        "two values at one offset",
                        Anomaly.INCONSISTENT_OFFSETS,
                        one,
                        two,
                        read("r", true, 30, 3, 4, "3=1 m.a@0"),
                        read("q", true, 30, 3, 4, "3=2 m.a@1")));
    }

    static Stream<Arguments> durability() {
        String first = write(1, "m.a", 10, "ok", 0, IN_TXN);
        String second = write(2, "m.b", 10, "ok", 0, IN_TXN);
        String expiring = write(1, "m.a", 10, "ok", 0, EXPIRES);
        String later = write(2, "m.b", 30, "ok", 0);
        return Stream.of(
                invalid("acknowledged", Anomaly.LOST_WRITE, write(1, "m.a", 10, "ok", 0), finalView()),
                valid("not acknowledged", write(1, "m.a", 10, "info", -1), finalView()),
                invalid("committed", Anomaly.LOST_WRITE, first, transaction(30, "ok"), finalView()),
                valid("commit without effect", first, second, transaction(30, "info"), finalView()),
                invalid(
                        "half of a transaction",
                        Anomaly.TORN_TRANSACTION,
                        first,
                        second,
                        transaction(30, "info"),
                        finalView("0=1 m.a@0")),
                valid("expired", expiring, later, finalView("5=2 m.b@0")),
                invalid(
                        "missing before expiry",
                        Anomaly.LOST_WRITE,
                        expiring,
                        later,
                        read("r", true, 60, 0, 6, "5=2 m.b@0"),
                        finalView("5=2 m.b@0")),
                valid(
                        "a concurrent record proves nothing",
                        expiring,
                        write(2, "m.b", 15, "ok", 0),
                        read("r", true, 60, 0, 6, "5=2 m.b@0"),
                        finalView("5=2 m.b@0")),
                valid(
                        "a partition of the view was not read in time",
                        expiring,
                        later,
                        read("r", true, 60, 0, 6, "5=2 m.b@0"),
                        finalView("5=2 m.b@0").replace("'partitions':1", "'partitions':2")));
    }

    static Stream<Arguments> sendOrder() {
        String second = write(2, "m.a", 11, "ok", 0);
        String timedOut = write(1, "m.a", 10, "info", -1).replace("'t':20", "'t':900");
        return Stream.of(
                invalid(
                        "swapped",
                        Anomaly.NONMONOTONIC_SEND,
                        write(1, "m.a", 10, "ok", 1),
                        second,
                        finalView("0=2 m.a@0", "1=1 m.a@1")),
                invalid("first record missing", Anomaly.SEND_GAP, timedOut, second, finalView("0=2 m.a@0")),
                valid("failure reported first", write(1, "m.a", 0, "info", -1), second, finalView("0=2 m.a@0")));
    }

    static Stream<Arguments> compaction() {
        String old = write(1, "table", 10, "ok", 0, KEY);
        String update = write(2, "table", 30, "ok", 1, KEY);
        String tombstone = write(2, "table", 30, "ok", 1, KEY, "'kept-ms':0");
        String aborted = write(2, "table", 30, "ok", 1, KEY, IN_TXN);
        return Stream.of(
                valid("compacted", old, update, finalTable(1, "1=2 table@1"), finalTable(2, "1=2 table@1")),
                valid("tombstone removed", old, tombstone, finalTable(1), finalTable(2)),
                valid("tombstone removed during a read", old, tombstone, finalTable(1, "0=1 table@0"), finalTable(2)),
                invalid(
                        "deleted key returns",
                        Anomaly.STALE_KEY,
                        old,
                        tombstone,
                        finalTable(1, "0=1 table@0"),
                        finalTable(2, "0=1 table@0")),
                invalid("newest value removed", Anomaly.LOST_WRITE, old, update, finalTable(1), finalTable(2)),
                invalid(
                        "replaced by an aborted record",
                        Anomaly.LOST_WRITE,
                        old,
                        aborted,
                        transaction(-1, "fail"),
                        finalTable(1),
                        finalTable(2)));
    }

    static Stream<Arguments> conditionsAndDeletion() {
        String winner = write(1, "m.a", 10, "ok", 0, "'if-end':0");
        String loser = write(2, "m.a", 10, "fail", -1, "'if-end':0");
        String again = write(3, "m.a", 60, "ok", 0, "'if-end':0");
        return Stream.of(
                valid("one winner", winner, loser, finalView("0=1 m.a@0")),
                invalid("two winners", Anomaly.IGNORED_CONDITION, winner, write(2, "m.a", 10, "ok", 0, "'if-end':0")),
                invalid("another offset", Anomaly.IGNORED_CONDITION, write(1, "m.a", 10, "ok", 1, "'if-end':0")),
                invalid(
                        "unacknowledged at another offset",
                        Anomaly.IGNORED_CONDITION,
                        write(1, "m.a", 10, "info", -1, "'if-end':0"),
                        finalView("0=1 m.a@1")),
                invalid("loser stored", Anomaly.ABORTED_READ, loser, finalView("0=2 m.a@0")),
                valid("re-created", winner, deletion("ok"), again, finalView("7=3 m.a@0")),
                valid("deletion without effect", winner, deletion("info"), finalView("0=1 m.a@0")),
                valid("unacknowledged deletion", winner, deletion("info"), finalView()),
                invalid("lost in the new topic", Anomaly.LOST_WRITE, winner, deletion("ok"), again, finalView()),
                invalid("old record remains", Anomaly.DELETED_READ, winner, deletion("ok"), finalView("0=1 m.a@0")));
    }

    static Stream<Arguments> offsets() {
        String first = offsetCommit(5, "ok");
        return Stream.of(
                valid("newest offset", first, offsetCommit(6, "ok"), groupOffset(6)),
                valid("unacknowledged commit applied", first, offsetCommit(6, "info"), groupOffset(6)),
                valid("unacknowledged commit not applied", first, offsetCommit(6, "info"), groupOffset(5)),
                invalid("offset dropped", Anomaly.LOST_COMMIT, first, offsetCommit(6, "ok"), groupOffset(5)),
                invalid("aborted offset", Anomaly.ABORTED_READ, first, offsetCommit(6, "fail"), groupOffset(6)));
    }

    static Stream<Arguments> queues() {
        String write = write(1, "m.a", 10, "ok", 0);
        String delayed = write(1, "m.a", 10, "ok", 0, "'due':60");
        String inTransaction = write(1, "m.a", 10, "ok", 0, IN_TXN);
        String accept = delivery(50, "accept");
        String again = delivery(70, "reject-confirmed");
        String passed = delivery(70, "reject-passed");
        String none = deadLetters("", "");
        String rejected = deadLetters("'1.1'", "");
        return Stream.of(
                valid("accepted", write, accept, none),
                valid("rejected", write, delivery(50, "reject"), rejected),
                valid("out of attempts before a late accept", write, accept, again, deadLetters("", "'1.1'")),
                valid("expired before its delivery", write(1, "m.a", 10, "ok", 0, EXPIRES), none),
                valid("perhaps never stored", write(1, "m.a", 10, "info", -1), none),
                valid("not subscribed", write(1, "other", 10, "ok", 0), none),
                invalid("never delivered", Anomaly.UNFINISHED_RECORD, write, none),
                invalid("released and dropped", Anomaly.UNFINISHED_RECORD, write, delivery(50, "release"), none),
                invalid("lost dead letter", Anomaly.UNFINISHED_RECORD, write, delivery(50, "reject"), none),
                invalid(
                        "accepted by another group",
                        Anomaly.UNFINISHED_RECORD,
                        write,
                        accept.replace("'q'", "'r'"),
                        none),
                valid("delivered again by a deposed leader", write, accept, again, passed, none),
                invalid("offered after its confirmation", Anomaly.LOST_ACKNOWLEDGMENT, write, accept, again, rejected),
                invalid("offered after its successor", Anomaly.KEY_DISORDER, write, passed, rejected),
                invalid("two dead letters", Anomaly.DOUBLED_DEAD_LETTER, write, deadLetters("", "'1.1','1.1'")),
                invalid("rejected by nobody", Anomaly.FABRICATED, write, accept, rejected),
                valid("delivered on time", delayed, delivery(60, "accept"), none),
                invalid("delivered early", Anomaly.EARLY_DELIVERY, delayed, accept, none),
                valid("aborted and skipped", inTransaction, transaction(-1, "fail"), none),
                invalid("aborted and delivered", Anomaly.ABORTED_READ, inTransaction, transaction(-1, "fail"), accept),
                invalid(
                        "delivered before the commit",
                        Anomaly.UNCOMMITTED_READ,
                        inTransaction,
                        transaction(30, "ok"),
                        delivery(25, "accept")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource({
        "isolation",
        "records",
        "polls",
        "durability",
        "sendOrder",
        "compaction",
        "conditionsAndDeletion",
        "offsets",
        "queues"
    })
    void reportsExactlyTheExpectedAnomalies(String name, Set<Anomaly> expected, List<String> history) {
        CheckReport report = check(history);

        assertThat(report.anomalies().keySet()).as("%s", report.examples()).isEqualTo(expected);
    }

    @Test
    void countsOperationsAndRemovedRecords() {
        CheckReport report = check(List.of(
                write(1, "m.a", 10, "ok", 0, EXPIRES),
                write(2, "table", 10, "ok", 0, KEY),
                write(3, "table", 30, "ok", 1, KEY),
                finalView(),
                finalTable(1, "1=3 table@1")));

        assertThat(report.mix())
                .isEqualTo(Map.of("write", 3L, "read", 2L, "read-all", 2L, "expired", 1L, "compacted", 1L));
    }

    private static CheckReport check(List<String> history) {
        Checker checker = new Checker();
        history.stream()
                .flatMap(String::lines)
                .forEach(line -> checker.accept(HistoryFormat.parse(line.replace('\'', '"'))));
        return checker.finish();
    }

    private static Arguments valid(String name, String... history) {
        return Arguments.of(name, Set.of(), List.of(history));
    }

    private static Arguments invalid(String name, Anomaly anomaly, String... history) {
        return Arguments.of(name, Set.of(anomaly), List.of(history));
    }

    /** A write to partition 0 that takes 10 ms. */
    private static String write(int value, String topic, long startMs, String outcome, long offset, String... more) {
        List<String> fields = new ArrayList<>(List.of(more));
        fields.add(String.format(
                Locale.ROOT,
                "'v':'1.%d','topic':'%s','k':0,'s':%d,'r':'%s','o':%d",
                value,
                topic,
                startMs,
                outcome,
                offset));
        return event(startMs + 10, "w", "write", String.join(",", fields));
    }

    private static String transaction(long commitMs, String outcome) {
        return event(45, "w", "transaction", IN_TXN + ",'s':" + commitMs + ",'r':'" + outcome + "'");
    }

    private static String offsetCommit(long offset, String outcome) {
        return transaction(30, outcome).replace("}", ",'group':'g','k':[3],'o':" + offset + "}");
    }

    private static String delivery(long atMs, String action) {
        return event(atMs, "worker", "deliver", "'group':'q','v':['1.1'],'actions':['" + action + "']");
    }

    private static String deadLetters(String rejected, String exhausted) {
        return event(
                1000,
                "q",
                "dead-letters",
                "'group':'q','prefixes':['m.'],'rejected':[%s],'exhausted':[%s]".formatted(rejected, exhausted));
    }

    private static String groupOffset(long offset) {
        return event(1000, "w", "group-offsets", "'group':'g','k':[3],'o':[" + offset + "]");
    }

    private static String deletion(String outcome) {
        return event(50, "w", "delete-topic", "'topic':'m.a','s':40,'r':'" + outcome + "'");
    }

    /** A read of the view. A record is written as "offset=value topic@offset". */
    private static String read(String process, boolean committed, long atMs, long from, long to, String... records) {
        return event(
                atMs,
                process,
                "read",
                String.format(
                        Locale.ROOT,
                        "'source':'view','k':0,'isolation':'%s','from':%d,'to':%d,'o':%s,'v':%s,'origin':%s",
                        committed ? "read_committed" : "read_uncommitted",
                        from,
                        to,
                        list(records, parts -> parts[0]),
                        list(records, parts -> "'1." + parts[1] + "'"),
                        list(records, parts -> "'" + parts[2] + "-0@" + parts[3] + "'")));
    }

    private static String list(String[] records, Function<String[], String> field) {
        return Arrays.stream(records)
                .map(record -> field.apply(record.split("[= @]", -1)))
                .collect(Collectors.joining(",", "[", "]"));
    }

    /** Covers only the offsets from the first record on, so that a missing record is not also reported as skipped. */
    private static String finalReading(String process, String source, String prefix, String... records) {
        long from = records.length == 0 ? 99 : Long.parseLong(records[0].substring(0, records[0].indexOf('=')));
        return read(process, true, 1000, from, 99, records).replace("'view'", "'" + source + "'") + "\n"
                + event(
                        1001,
                        process,
                        "read-all",
                        "'source':'" + source + "','prefix':'" + prefix + "','partitions':1");
    }

    private static String finalView(String... records) {
        return finalReading("final-0", "view", "m.", records);
    }

    private static String finalTable(int round, String... records) {
        return finalReading("final-" + round, "table", "table", records);
    }

    private static String event(long atMs, String process, String kind, String fields) {
        return "{'f':'event','t':" + atMs + ",'p':'" + process + "','e':'" + kind + "'," + fields + "}";
    }
}
