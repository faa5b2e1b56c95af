package io.braid.chaos.history;

import io.braid.perf.measure.ResultLine;
import io.braid.protocol.json.Fields;
import io.braid.protocol.json.Json;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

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
        return Json.of(fields(op));
    }

    private static Fields fields(Op op) {
        if (op instanceof Op.Send send) {
            return begin("send", send)
                    .with("s", send.sentMs())
                    .with("p", send.process())
                    .with("k", send.partition())
                    .with("v", Value.text(send.value()))
                    .with("r", send.outcome().text())
                    .withIf(send.outcome() == Outcome.OK, "o", send.offset())
                    .withIf(send.outcome() != Outcome.OK, "e", send.error());
        } else if (op instanceof Op.Poll poll) {
            return begin("poll", poll)
                    .with("p", poll.process())
                    .with("n", poll.poll())
                    .with("k", poll.partition())
                    .with("o", poll.offset())
                    .with("v", poll.values().stream().map(Value::text));
        } else if (op instanceof Op.Transaction transaction) {
            return begin("transaction", transaction)
                    .with("s", transaction.sentMs())
                    .with("p", transaction.process())
                    .with("v", Value.text(transaction.value()))
                    .with("l", transaction.partitions())
                    .with("r", transaction.outcome().text())
                    .with("e", transaction.error());
        } else if (op instanceof Op.Found found) {
            return begin(found.result() ? "result" : "found", found)
                    .with("k", found.partition())
                    .with("v", found.values().stream().map(Value::text));
        } else if (op instanceof Op.Assign assign) {
            return begin("assign", assign)
                    .with("p", assign.process())
                    .with("g", assign.group())
                    .with("k", assign.partition())
                    .with("o", assign.offset());
        } else if (op instanceof Op.Commit commit) {
            return begin("commit", commit)
                    .with("p", commit.process())
                    .with("g", commit.group())
                    .with("k", commit.partition())
                    .with("o", commit.offset())
                    .with("r", commit.outcome().text());
        } else if (op instanceof Op.End end) {
            return begin("end", end).with("k", end.partition()).with("o", end.offset());
        } else if (op instanceof Op.Event event) {
            return begin("event", event)
                    .with("p", event.process())
                    .with("e", event.kind())
                    .withAll(event.fields());
        }
        Op.Note note = (Op.Note) op;
        return begin(note.kind().name().toLowerCase(Locale.ROOT), note)
                .with("p", note.process())
                .with("e", note.text());
    }

    private static Fields begin(String kind, Op op) {
        return Fields.of("f", kind).with("t", op.atMs());
    }

    /**
     * The inverse of {@link #line}.
     *
     * @throws IllegalArgumentException if the line is malformed
     */
    public static Op parse(String text) {
        Op.Event line = new Op.Event(0, "", "line", ResultLine.parse(text)); // provides typed access to the fields
        String f = line.string("f");
        long at = line.number("t");
        String process = List.of("found", "result", "end").contains(f) ? "" : line.string("p");
        return switch (f) {
            case "send" ->
                new Op.Send(
                        at,
                        line.number("s"),
                        process,
                        line.partition(),
                        Value.parse(line.string("v")),
                        line.outcome(),
                        line.number("o", -1),
                        line.string("e", ""));
            case "poll" ->
                new Op.Poll(at, process, (int) line.number("n"), line.partition(), line.number("o"), line.values("v"));
            case "assign" -> new Op.Assign(at, process, line.string("g"), line.partition(), line.number("o"));
            case "commit" ->
                new Op.Commit(at, process, line.string("g"), line.partition(), line.number("o"), line.outcome());
            case "transaction" ->
                new Op.Transaction(
                        at,
                        line.number("s"),
                        process,
                        Value.parse(line.string("v")),
                        line.strings("l").stream().map(Integer::valueOf).toList(),
                        line.outcome(),
                        line.string("e"));
            case "found", "result" -> new Op.Found(at, f.equals("result"), line.partition(), line.values("v"));
            case "end" -> new Op.End(at, line.partition(), line.number("o"));
            case "event" -> {
                Map<String, Object> fields = new HashMap<>(line.fields());
                fields.keySet().removeAll(List.of("f", "t", "p", "e"));
                yield new Op.Event(at, process, line.string("e"), fields);
            }
            default -> new Op.Note(at, Op.Note.Kind.valueOf(f.toUpperCase(Locale.ROOT)), process, line.string("e"));
        };
    }
}
