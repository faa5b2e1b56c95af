package io.braid.chaos.history;

import io.braid.perf.measure.ResultLine;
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
        return line.out.append('}').toString();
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
        private final StringBuilder out = new StringBuilder(120);

        @Override
        public void onSend(Op.Send send) {
            begin("send", send.atMs()).number("s", send.sentMs()).text("p", send.process());
            number("k", send.partition()).text("v", Value.text(send.value()));
            text("r", send.outcome().text());
            if (send.outcome() == Outcome.OK) {
                number("o", send.offset());
            } else {
                text("e", send.error());
            }
        }

        @Override
        public void onPoll(Op.Poll poll) {
            begin("poll", poll.atMs()).text("p", poll.process()).number("n", poll.poll());
            number("k", poll.partition()).number("o", poll.offset()).values(poll.values());
        }

        @Override
        public void onTransaction(Op.Transaction transaction) {
            begin("transaction", transaction.atMs())
                    .number("s", transaction.sentMs())
                    .text("p", transaction.process())
                    .text("v", Value.text(transaction.value()));
            out.append(",\"l\":[")
                    .append(transaction.partitions().stream()
                            .map(String::valueOf)
                            .collect(Collectors.joining(",")))
                    .append(']');
            text("r", transaction.outcome().text()).text("e", transaction.error());
        }

        @Override
        public void onFound(Op.Found found) {
            begin(found.result() ? "result" : "found", found.atMs())
                    .number("k", found.partition())
                    .values(found.values());
        }

        @Override
        public void onAssign(Op.Assign assign) {
            begin("assign", assign.atMs()).text("p", assign.process()).text("g", assign.group());
            number("k", assign.partition()).number("o", assign.offset());
        }

        @Override
        public void onCommit(Op.Commit commit) {
            begin("commit", commit.atMs()).text("p", commit.process()).text("g", commit.group());
            number("k", commit.partition()).number("o", commit.offset());
            text("r", commit.outcome().text());
        }

        @Override
        public void onEnd(Op.End end) {
            begin("end", end.atMs()).number("k", end.partition()).number("o", end.offset());
        }

        @Override
        public void onEvent(Op.Event event) {
            begin("event", event.atMs()).text("p", event.process()).text("e", event.kind());
            event.fields().forEach((name, value) -> {
                out.append(",\"").append(name).append("\":");
                json(value);
            });
        }

        private void json(Object value) {
            if (value instanceof List<?> list) {
                out.append('[');
                for (int i = 0; i < list.size(); i++) {
                    out.append(i == 0 ? "" : ",");
                    json(list.get(i));
                }
                out.append(']');
            } else if (value instanceof String text) {
                Json.quote(text, out);
            } else {
                out.append(value);
            }
        }

        @Override
        public void onNote(Op.Note note) {
            begin(note.kind().name().toLowerCase(Locale.ROOT), note.atMs());
            text("p", note.process()).text("e", note.text());
        }

        private Line begin(String description, long atMs) {
            out.append("{\"f\":\"").append(description).append("\",\"t\":").append(atMs);
            return this;
        }

        private Line values(List<Long> values) {
            out.append(",\"v\":[");
            for (int i = 0; i < values.size(); i++) {
                out.append(i == 0 ? "\"" : ",\"")
                        .append(Value.text(values.get(i)))
                        .append('"');
            }
            out.append(']');
            return this;
        }

        private Line number(String name, long value) {
            out.append(",\"").append(name).append("\":").append(value);
            return this;
        }

        private Line text(String name, String value) {
            out.append(",\"").append(name).append("\":");
            Json.quote(value, out);
            return this;
        }
    }
}
