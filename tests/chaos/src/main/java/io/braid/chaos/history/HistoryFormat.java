package io.braid.chaos.history;

import io.braid.perf.measure.ResultLine;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Encodes operations as JSON lines. The fields are f (kind), t (completion time in ms), s (send time in ms), p
 * (process), g (group), k (partition), o (offset), v (value or values), n (poll number), r (outcome), e (error or text)
 * and l (the partitions of a transaction). Example:
 * {@code {"f":"send","t":1203,"s":1200,"p":"w1","k":3,"v":"1.17","r":"ok","o":5}}.
 */
public final class HistoryFormat {

    private HistoryFormat() {}

    /** Encodes an operation, without the line feed. */
    public static String line(Op op) {
        Line line = new Line();
        op.to(line);
        return Json.of(line.fields);
    }

    /**
     * The inverse of {@link #line}.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public static Op parse(String text) {
        Map<String, Object> m = ResultLine.parse(text);
        String f = string(m, "f");
        long at = number(m, "t");
        return switch (f) {
            case "send" ->
                new Op.Send(
                        at,
                        number(m, "s"),
                        string(m, "p"),
                        partition(m),
                        Value.parse(string(m, "v")),
                        Outcome.parse(string(m, "r")),
                        m.containsKey("o") ? number(m, "o") : -1,
                        m.containsKey("e") ? string(m, "e") : "");
            case "poll" ->
                new Op.Poll(at, string(m, "p"), (int) number(m, "n"), partition(m), number(m, "o"), values(m, text));
            case "assign" -> new Op.Assign(at, string(m, "p"), string(m, "g"), partition(m), number(m, "o"));
            case "commit" ->
                new Op.Commit(
                        at,
                        string(m, "p"),
                        string(m, "g"),
                        partition(m),
                        number(m, "o"),
                        Outcome.parse(string(m, "r")));
            case "transaction" ->
                new Op.Transaction(
                        at,
                        number(m, "s"),
                        string(m, "p"),
                        Value.parse(string(m, "v")),
                        partitions(m),
                        Outcome.parse(string(m, "r")),
                        string(m, "e"));
            case "found", "result" -> new Op.Found(at, f.equals("result"), partition(m), values(m, text));
            case "end" -> new Op.End(at, partition(m), number(m, "o"));
            case "event" -> event(at, m);
            default ->
                new Op.Note(at, Op.Note.Kind.valueOf(f.toUpperCase(Locale.ROOT)), string(m, "p"), string(m, "e"));
        };
    }

    private static Op.Event event(long at, Map<String, Object> m) {
        Map<String, Object> fields = new HashMap<>(m);
        fields.keySet().removeAll(List.of("f", "t", "p", "e"));
        return new Op.Event(at, string(m, "p"), string(m, "e"), fields);
    }

    private static String string(Map<String, Object> m, String name) {
        if (m.get(name) instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException("missing string field " + name + " in " + m);
    }

    private static long number(Map<String, Object> m, String name) {
        if (m.get(name) instanceof Long number) {
            return number;
        }
        throw new IllegalArgumentException("missing numeric field " + name + " in " + m);
    }

    private static int partition(Map<String, Object> m) {
        return Math.toIntExact(number(m, "k"));
    }

    private static List<Integer> partitions(Map<String, Object> m) {
        if (m.get("l") instanceof List<?> list) {
            return list.stream().map(p -> Integer.valueOf(String.valueOf(p))).collect(Collectors.toList());
        }
        throw new IllegalArgumentException("missing partitions in " + m);
    }

    private static List<Long> values(Map<String, Object> m, String text) {
        if (m.get("v") instanceof List<?> list) {
            return list.stream().map(v -> Value.parse(String.valueOf(v))).collect(Collectors.toList());
        }
        throw new IllegalArgumentException("missing values in " + text);
    }

    /** Writes one operation. */
    private static final class Line implements OpVisitor {
        private final Fields fields = new Fields();

        @Override
        public void onSend(Op.Send send) {
            begin("send", send)
                    .with("s", send.sentMs())
                    .with("p", send.process())
                    .with("k", send.partition())
                    .with("v", Value.text(send.value()))
                    .with("r", send.outcome().text())
                    .withIf(send.outcome() == Outcome.OK, "o", send.offset())
                    .withIf(send.outcome() != Outcome.OK, "e", send.error());
        }

        @Override
        public void onPoll(Op.Poll poll) {
            begin("poll", poll)
                    .with("p", poll.process())
                    .with("n", poll.poll())
                    .with("k", poll.partition())
                    .with("o", poll.offset())
                    .with("v", poll.values().stream().map(Value::text));
        }

        @Override
        public void onTransaction(Op.Transaction transaction) {
            begin("transaction", transaction)
                    .with("s", transaction.sentMs())
                    .with("p", transaction.process())
                    .with("v", Value.text(transaction.value()))
                    .with("l", transaction.partitions())
                    .with("r", transaction.outcome().text())
                    .with("e", transaction.error());
        }

        @Override
        public void onFound(Op.Found found) {
            begin(found.result() ? "result" : "found", found)
                    .with("k", found.partition())
                    .with("v", found.values().stream().map(Value::text));
        }

        @Override
        public void onAssign(Op.Assign assign) {
            begin("assign", assign)
                    .with("p", assign.process())
                    .with("g", assign.group())
                    .with("k", assign.partition())
                    .with("o", assign.offset());
        }

        @Override
        public void onCommit(Op.Commit commit) {
            begin("commit", commit)
                    .with("p", commit.process())
                    .with("g", commit.group())
                    .with("k", commit.partition())
                    .with("o", commit.offset())
                    .with("r", commit.outcome().text());
        }

        @Override
        public void onEnd(Op.End end) {
            begin("end", end).with("k", end.partition()).with("o", end.offset());
        }

        @Override
        public void onEvent(Op.Event event) {
            begin("event", event)
                    .with("p", event.process())
                    .with("e", event.kind())
                    .withAll(event.fields());
        }

        @Override
        public void onNote(Op.Note note) {
            begin(note.kind().name().toLowerCase(Locale.ROOT), note)
                    .with("p", note.process())
                    .with("e", note.text());
        }

        private Fields begin(String kind, Op op) {
            return fields.with("f", kind).with("t", op.atMs());
        }
    }
}
