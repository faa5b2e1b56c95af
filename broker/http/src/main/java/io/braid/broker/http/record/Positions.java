package io.braid.broker.http.record;

import io.braid.broker.http.api.HttpError;
import java.util.Arrays;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Parses and formats a reader's position: the next offset in each partition, such as {@code 0:17,3:5}. Omitted
 * partitions are read from the beginning. Stateless.
 */
final class Positions {
    /** One partition and offset. A pattern for the entire list would recurse once per pair. */
    private static final Pattern PAIR = Pattern.compile("[0-9]{1,9}:[0-9]{1,18}");
    /** Positions in the form of a JSON object. */
    private static final Pattern OBJECT = Pattern.compile("\\{[0-9:,\"\\s]*}");

    private Positions() {}

    static boolean isPositions(String text) {
        return OBJECT.matcher(text).matches() || (text.contains(":") && isPairs(text));
    }

    private static boolean isPairs(String text) {
        return text.isEmpty() || Arrays.stream(text.split(",", -1)).allMatch(PAIR.asMatchPredicate());
    }

    private static String plain(String text) {
        return OBJECT.matcher(text).matches() ? text.replaceAll("[{}\"\\s]", "") : text;
    }

    static Map<Integer, Long> parse(String text) {
        String plain = plain(text);
        if (!isPairs(plain)) {
            throw HttpError.invalid("invalid positions " + text + "; use the form 0:17,3:5");
        }
        Map<Integer, Long> positions = new TreeMap<>();
        for (String pair : plain.split(",", -1)) {
            if (!pair.isEmpty()) {
                int colon = pair.indexOf(':');
                positions.put(Integer.parseInt(pair.substring(0, colon)), Long.parseLong(pair.substring(colon + 1)));
            }
        }
        return positions;
    }

    /** Formats positions. The result is never empty, because browsers do not send back an empty event id. */
    static String text(Map<Integer, Long> positions) {
        StringJoiner text = new StringJoiner(",");
        positions.forEach((partition, offset) -> {
            if (offset > 0) {
                text.add(partition + ":" + offset);
            }
        });
        return text.length() == 0 ? positions.keySet().iterator().next() + ":0" : text.toString();
    }
}
