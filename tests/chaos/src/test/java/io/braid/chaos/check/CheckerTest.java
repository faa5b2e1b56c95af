package io.braid.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.braid.chaos.history.HistoryFormat;
import io.braid.chaos.history.Op;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Applies single changes to a valid history and checks the reported anomalies. Lines use the file format. */
class CheckerTest {

    /** Two producers, an assigned reader, a group with two successive members, and the final read. */
    private static final List<String> GOOD = List.of(
            "{'f':'run','t':0,'p':'chaos','e':'seed'}",
            "{'f':'assign','t':1,'p':'r1','g':'','k':0,'o':0}",
            "{'f':'assign','t':2,'p':'m1','g':'g','k':0,'o':-1}",
            send(10, "1.0", "ok", 0),
            send(11, "2.0", "ok", 1),
            "{'f':'poll','t':12,'p':'r1','n':1,'k':0,'o':0,'v':['1.0','2.0']}",
            "{'f':'poll','t':13,'p':'m1','n':1,'k':0,'o':0,'v':['1.0','2.0']}",
            "{'f':'commit','t':14,'p':'m1','g':'g','k':0,'o':2,'r':'ok'}",
            "{'f':'fault','t':15,'p':'nemesis','e':'kill -9'}",
            send(20, "1.1", "ok", 2),
            send(21, "2.1", "info", -1),
            send(22, "1.2", "fail", -1),
            send(23, "1.3", "ok", 4),
            "{'f':'poll','t':24,'p':'r1','n':2,'k':0,'o':2,'v':['1.1']}",
            "{'f':'poll','t':25,'p':'r1','n':3,'k':0,'o':3,'v':['2.1','1.3']}",
            "{'f':'assign','t':30,'p':'m2','g':'g','k':0,'o':-1}",
            "{'f':'poll','t':31,'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']}",
            "{'f':'commit','t':32,'p':'m2','g':'g','k':0,'o':4,'r':'ok'}",
            "{'f':'poll','t':33,'p':'m2','n':2,'k':0,'o':4,'v':['1.3']}",
            "{'f':'assign','t':40,'p':'r1','g':'','k':0,'o':1}",
            "{'f':'poll','t':41,'p':'r1','n':4,'k':0,'o':1,'v':['2.0','1.1','2.1']}",
            "{'f':'end','t':50,'k':0,'o':5}",
            "{'f':'assign','t':51,'p':'final','g':'','k':0,'o':0}",
            "{'f':'poll','t':52,'p':'final','n':1,'k':0,'o':0,'v':['1.0','2.0','1.1','2.1','1.3']}",
            "{'f':'transaction','t':60,'s':55,'p':'t1','v':'7.0','l':[0,1],'r':'ok','e':''}",
            "{'f':'transaction','t':61,'s':56,'p':'t1','v':'7.1','l':[0,1],'r':'fail','e':''}",
            "{'f':'transaction','t':62,'s':57,'p':'t1','v':'7.2','l':[0,1],'r':'info','e':'some error'}",
            "{'f':'transaction','t':63,'s':58,'p':'t1','v':'7.3','l':[0,1],'r':'info','e':'some error'}",
            "{'f':'found','t':70,'k':0,'v':['7.0','7.2']}",
            "{'f':'found','t':71,'k':1,'v':['7.0','7.2']}",
            "{'f':'result','t':72,'k':0,'v':['7.0','7.2']}",
            "{'f':'result','t':73,'k':1,'v':['7.2','7.0']}");

    private static String send(long atMs, String value, String outcome, long offset) {
        return "{'f':'send','t':" + atMs + ",'s':" + (atMs - 5) + ",'p':'w','k':0,'v':'" + value + "','r':'" + outcome
                + "'" + (offset < 0 ? ",'e':'some error'}" : ",'o':" + offset + "}");
    }

    @Test
    void goodHistoryIsValid() {
        CheckReport report = check(GOOD);

        assertThat(report.anomalies()).isEmpty();
        assertThat(report.valid()).isTrue();
        assertThat(report.sent()).isEqualTo(6);
        assertThat(report.acked()).isEqualTo(4);
        assertThat(report.failed()).isEqualTo(1);
        assertThat(report.unknown()).isEqualTo(1);
        assertThat(report.read()).isEqualTo(18);
        assertThat(report.polls()).isEqualTo(8);
        assertThat(report.commits()).isEqualTo(2);
        assertThat(report.longestPauseMs()).containsEntry(0, 9L);
        assertThat(report.pausedAtMs()).containsEntry(0, 11L);
    }

    static Stream<Arguments> changes() {
        return Stream.of(
                change("a committed transaction is in one of two partitions")
                        .replace("'t':71,'k':1,'v':['7.0','7.2']", "'t':71,'k':1,'v':['7.2']")
                        .replace("'k':1,'v':['7.2','7.0']", "'k':1,'v':['7.2']")
                        .expect(Anomaly.TORN_TRANSACTION),
                change("a transaction with an unknown outcome is in one of two partitions")
                        .replace("'t':70,'k':0,'v':['7.0','7.2']", "'t':70,'k':0,'v':['7.0']")
                        .replace("'t':72,'k':0,'v':['7.0','7.2']", "'t':72,'k':0,'v':['7.0']")
                        .expect(Anomaly.TORN_TRANSACTION),
                change("a committed transaction is missing")
                        .replace("'v':['7.0','7.2']", "'v':['7.2']")
                        .replace("'v':['7.2','7.0']", "'v':['7.2']")
                        .expect(Anomaly.LOST_WRITE),
                change("an aborted transaction is visible")
                        .replace("'v':['7.0','7.2']", "'v':['7.0','7.1','7.2']")
                        .replace("'v':['7.2','7.0']", "'v':['7.2','7.1','7.0']")
                        .expect(Anomaly.ABORTED_READ),
                change("an aborted transaction was consumed")
                        .replace("'t':72,'k':0,'v':['7.0'", "'t':72,'k':0,'v':['7.1','7.0'")
                        .expect(Anomaly.ABORTED_READ),
                change("a transaction appears twice in a partition")
                        .replace("'t':70,'k':0,'v':['7.0'", "'t':70,'k':0,'v':['7.0','7.0'")
                        .replace("'t':72,'k':0,'v':['7.0'", "'t':72,'k':0,'v':['7.0','7.0'")
                        .expect(Anomaly.DUPLICATE),
                change("a committed transaction has no result in one partition")
                        .replace("'k':1,'v':['7.2','7.0']", "'k':1,'v':['7.2']")
                        .expect(Anomaly.LOST_RESULT),
                change("a committed transaction has two results in one partition")
                        .replace("'k':1,'v':['7.2','7.0']", "'k':1,'v':['7.2','7.0','7.0']")
                        .expect(Anomaly.DOUBLED_RESULT),
                change("a transaction that was never sent").drop("'v':'7.0'").expect(Anomaly.FABRICATED),
                change("an acknowledged record was truncated")
                        .replace("{'f':'end','t':50,'k':0,'o':5}", "{'f':'end','t':50,'k':0,'o':4}")
                        .replace(",'2.1','1.3']}", ",'2.1']}")
                        .expect(Anomaly.LOST_WRITE),
                change("the final read skips an acknowledged record")
                        .replace(
                                "'v':['1.0','2.0','1.1','2.1','1.3']",
                                "'v':['1.0']}\n"
                                        + "{'f':'poll','t':53,'p':'final','n':2,'k':0,'o':2,'v':['1.1','2.1','1.3']")
                        .expect(Anomaly.LOST_WRITE, Anomaly.POLL_SKIP),
                change("a record with an unknown outcome was read, then lost")
                        .replace(
                                "'v':['1.0','2.0','1.1','2.1','1.3']",
                                "'v':['1.0','2.0','1.1']}\n"
                                        + "{'f':'poll','t':53,'p':'final','n':2,'k':0,'o':4,'v':['1.3']")
                        .expect(Anomaly.LOST_WRITE, Anomaly.POLL_SKIP),
                change("the final read stops before the end")
                        .replace(",'2.1','1.3']}", ",'2.1']}")
                        .expect(Anomaly.UNSEEN),
                change("no final read, and no reader reached the record")
                        .cut("'k':0,'o':5}")
                        .replace("'v':['2.1','1.3']", "'v':['2.1']")
                        .drop("'p':'m2','n':2")
                        .expect(Anomaly.UNSEEN),
                change("no final read, and other readers passed the record")
                        .cut("'k':0,'o':5}")
                        .drop("'p':'r1','n':2")
                        .replace("'o':1,'v':['2.0','1.1','2.1']", "'o':1,'v':['2.0']")
                        .drop("'p':'m2'")
                        .expect(Anomaly.LOST_WRITE, Anomaly.POLL_SKIP),
                change("acknowledged without an offset, and missing")
                        .replace(
                                send(22, "1.2", "fail", -1),
                                "{'f':'send','t':22,'s':17,'p':'w','k':0,'v':'1.2','r':'ok','o':-1}")
                        .expect(Anomaly.LOST_WRITE),
                change("acknowledged without an offset, and present")
                        .replace(
                                send(23, "1.3", "ok", 4),
                                "{'f':'send','t':23,'s':18,'p':'w','k':0,'v':'1.3','r':'ok','o':-1}")
                        .expect(),
                change("written twice")
                        .replace("'v':['2.1','1.3']}\n", "'v':['2.1','1.3','1.3']}\n")
                        .expect(Anomaly.DUPLICATE),
                change("two values at one offset")
                        .replace(
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']",
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','1.3']")
                        .expect(Anomaly.INCONSISTENT_OFFSETS, Anomaly.DUPLICATE),
                change("acknowledged and read at different offsets")
                        .replace(send(23, "1.3", "ok", 4), send(23, "1.3", "ok", 7))
                        .expect(Anomaly.DUPLICATE),
                change("read though its send had failed")
                        .replace(send(21, "2.1", "info", -1), send(21, "2.1", "fail", -1))
                        .expect(Anomaly.ABORTED_READ),
                change("read again")
                        .replace("'n':3,'k':0,'o':3,'v':['2.1','1.3']", "'n':3,'k':0,'o':2,'v':['1.1','2.1','1.3']")
                        .expect(Anomaly.NONMONOTONIC_POLL),
                change("read again in one poll")
                        .replace("'n':3,'k':0,'o':3,'v':['2.1','1.3']", "'n':2,'k':0,'o':2,'v':['1.1','2.1','1.3']")
                        .expect(Anomaly.INT_NONMONOTONIC_POLL),
                change("skipped")
                        .replace("'n':3,'k':0,'o':3,'v':['2.1','1.3']", "'n':3,'k':0,'o':4,'v':['1.3']")
                        .expect(Anomaly.POLL_SKIP),
                change("skipped within one poll")
                        .replace("'n':3,'k':0,'o':3,'v':['2.1','1.3']", "'n':2,'k':0,'o':4,'v':['1.3']")
                        .expect(Anomaly.INT_POLL_SKIP),
                change("started past the assigned offset")
                        .replace("'n':4,'k':0,'o':1,'v':['2.0','1.1','2.1']", "'n':4,'k':0,'o':2,'v':['1.1','2.1']")
                        .expect(Anomaly.POLL_SKIP),
                change("sent in one order, stored in another")
                        .replace("1.1", "9.9")
                        .replace("1.0", "1.1")
                        .replace("9.9", "1.0")
                        .expect(Anomaly.NONMONOTONIC_SEND),
                change("never sent").drop("'f':'send','t':21").expect(Anomaly.FABRICATED),
                change("sent to another partition")
                        .replace("'k':0,'v':'2.1'", "'k':3,'v':'2.1'")
                        .expect(Anomaly.FABRICATED),
                change("a group lost its committed offset")
                        .replace(
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']",
                                "'p':'m2','n':1,'k':0,'o':1,'v':['2.0','1.1','2.1']")
                        .expect(Anomaly.LOST_COMMIT),
                change("a group skipped records that no member read")
                        .replace(
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']",
                                "'p':'m2','n':1,'k':0,'o':3,'v':['2.1']")
                        .expect(Anomaly.GROUP_SKIP),
                note("out_of_range").expect(Anomaly.OUT_OF_RANGE),
                note("corrupt").expect(Anomaly.FABRICATED),
                note("died").expect(Anomaly.NODE_DIED),
                note("internal_error").expect(Anomaly.INTERNAL_ERROR),
                note("stuck").expect(Anomaly.NOT_RECOVERED),
                // valid histories
                change("a group may resume at a commit with an unknown outcome")
                        .replace(
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']",
                                "'p':'m2','n':1,'k':0,'o':1,'v':['2.0','1.1','2.1']")
                        .replace(
                                "{'f':'fault','t':15,'p':'nemesis','e':'kill -9'}",
                                "{'f':'commit','t':15,'p':'m1','g':'g','k':0,'o':1,'r':'info'}")
                        .expect(),
                change("a commit acknowledged after the assignment does not apply to it")
                        .replace("'f':'commit','t':14", "'f':'commit','t':30")
                        .replace(
                                "'p':'m2','n':1,'k':0,'o':2,'v':['1.1','2.1']",
                                "'p':'m2','n':1,'k':0,'o':0,'v':['1.0','2.0','1.1','2.1']")
                        .expect(),
                change("an unknown outcome need not be in the log")
                        .replace("'2.1'", "'x'")
                        .replace("'v':'x'", "'v':'2.1'")
                        .replace("'x',", "")
                        .replace(",'x'", "")
                        .replace("'o':3,'v':['1.3']", "'o':4,'v':['1.3']")
                        .replace(
                                ",'1.1','1.3']}",
                                ",'1.1']}\n{'f':'poll','t':53,'p':'final','n':1,'k':0,'o':4,'v':['1.3']}")
                        .expect(),
                change("skipping unused offsets is not a gap")
                        .replace(send(23, "1.3", "ok", 4), send(23, "1.3", "ok", 9))
                        .replace(
                                "'o':3,'v':['2.1','1.3']",
                                "'o':3,'v':['2.1']}\n{'f':'poll','t':26,'p':'r1','n':3,'k':0,'o':9,'v':['1.3']")
                        .replace("'n':2,'k':0,'o':4,'v':['1.3']", "'n':2,'k':0,'o':9,'v':['1.3']")
                        .replace(
                                "'2.1','1.3']}",
                                "'2.1']}\n{'f':'poll','t':53,'p':'final','n':1,'k':0,'o':9,'v':['1.3']}")
                        .replace("'k':0,'o':5}", "'k':0,'o':10}")
                        .expect());
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("changes")
    void reportsTheAnomalyOfEachChange(String description, List<String> history, Set<Anomaly> expected) {
        CheckReport report = check(history);

        assertThat(report.anomalies().keySet())
                .as("%s: %s", description, report.examples())
                .isEqualTo(expected);
        assertThat(report.valid()).isEqualTo(expected.isEmpty());
    }

    @Test
    void countsAllAnomaliesAndKeepsAFewExamples() {
        List<String> history = new ArrayList<>(GOOD);
        for (int i = 0; i < 30; i++) {
            history.add("{'f':'died','t':60,'p':'chaos','e':'node 1'}");
        }

        CheckReport report = check(history);

        assertThat(report.anomalies()).containsEntry(Anomaly.NODE_DIED, 30L);
        assertThat(report.examples().get(Anomaly.NODE_DIED)).hasSize(10);
    }

    @Test
    void unfinishedPauseLastsUntilTheLastSend() {
        CheckReport report = check(List.of(send(10, "1.0", "ok", 0), send(500, "1.1", "info", -1)));

        assertThat(report.longestPauseMs()).containsEntry(0, 485L);
    }

    @Test
    void reportsTheWarmUpSeparately() {
        CheckReport report = check(List.of(
                send(10, "1.0", "ok", 0),
                send(900, "1.1", "ok", 1),
                "{'f':'error','t':902,'p':'cm1','e':'joins'}",
                "{'f':'fault','t':905,'p':'rolling','e':'SIGTERM'}",
                "{'f':'error','t':906,'p':'cm1','e':'rejoins'}",
                send(1000, "1.2", "ok", 2),
                send(1010, "1.3", "ok", 3)));

        assertThat(report.calmPauseMs()).isEqualTo(890);
        assertThat(report.longestPauseMs()).containsEntry(0, 100L);
        assertThat(report.longestPauseOfAllMs()).isEqualTo(100);
        assertThat(report.calmErrors()).containsOnlyKeys("reader: joins");
        assertThat(report.errors()).containsOnlyKeys("reader: rejoins");
    }

    private static CheckReport check(List<String> lines) {
        Checker checker = new Checker();
        for (String line : lines) {
            Op op = HistoryFormat.parse(line.replace('\'', '"'));
            checker.accept(op);
        }
        return checker.finish();
    }

    // ---- history changes

    private static Change change(String description) {
        return new Change(description, String.join("\n", GOOD) + "\n");
    }

    private static Change note(String kind) {
        return new Change(
                "a note: " + kind,
                String.join("\n", GOOD) + "\n{'f':'" + kind + "','t':60,'p':'someone','e':'something'}\n");
    }

    private record Change(String what, String history) {

        Change replace(String from, String to) {
            assertThat(history).contains(from);
            return new Change(what, history.replace(from, to));
        }

        /** Removes the lines that contain the string. */
        Change drop(String text) {
            assertThat(history).contains(text);
            return new Change(
                    what, history.lines().filter(line -> !line.contains(text)).reduce("", (a, b) -> a + b + "\n"));
        }

        /** Removes the line that contains the string and all later lines. */
        Change cut(String text) {
            assertThat(history).contains(text);
            return new Change(
                    what,
                    history.lines().takeWhile(line -> !line.contains(text)).reduce("", (a, b) -> a + b + "\n"));
        }

        Arguments expect(Anomaly... anomalies) {
            return Arguments.of(what, history.lines().toList(), Set.of(anomalies));
        }
    }
}
