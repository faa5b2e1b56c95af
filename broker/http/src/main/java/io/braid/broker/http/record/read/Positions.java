package io.braid.broker.http.record.read;

import io.braid.broker.http.api.HttpError;
import io.braid.protocol.cursor.PartitionMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Parses and formats a reader's position: the next offset in each partition, such as {@code 0:17,3:5}. Omitted
 * partitions are read from the beginning. After a {@link PartitionRunsText packed list}, such pairs replace its offsets. Stateless.
 */
final class Positions {
    /** Positions in the form of a JSON object. */
    private static final Pattern OBJECT = Pattern.compile("\\{[0-9:,\"\\s]*}");

    private Positions() {}

    static boolean isPositions(String text) {
        return text.startsWith(PartitionRunsText.PREFIX)
                || OBJECT.matcher(text).matches()
                || (!text.isEmpty() && readPairs(text, new PartitionMap.Builder<>(0)));
    }

    static Map<Integer, Long> parse(String text) {
        PartitionMap.Builder<Long> positions = new PartitionMap.Builder<>(0);
        String pairs = OBJECT.matcher(text).matches() ? text.replaceAll("[{}\"\\s]", "") : text;
        if (text.startsWith(PartitionRunsText.PREFIX)) {
            int comma = text.indexOf(',');
            if (comma < 0) {
                return PartitionRunsText.parse(text);
            }
            PartitionRunsText.parse(text.substring(0, comma)).forEach(positions::put);
            pairs = text.substring(comma + 1);
        }
        if (!pairs.isEmpty() && !readPairs(pairs, positions)) {
            throw HttpError.invalid("invalid positions " + text + "; use the form 0:17,3:5");
        }
        return positions.build();
    }

    /** Returns false if the string is not a list of pairs. */
    private static boolean readPairs(String text, PartitionMap.Builder<Long> into) {
        for (int start = 0, end; start <= text.length(); start = end + 1) {
            int colon = endOfDigits(text, start, 9);
            end = endOfDigits(text, colon + 1, 18);
            if (colon == start
                    || end == colon + 1
                    || text.charAt(colon) != ':'
                    || (end < text.length() && text.charAt(end) != ',')) {
                return false;
            }
            into.put(Integer.parseInt(text, start, colon, 10), Long.parseLong(text, colon + 1, end, 10));
        }
        return true;
    }

    private static int endOfDigits(String text, int start, int maxDigits) {
        int end = start;
        while (end < Math.min(text.length(), start + maxDigits) && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
            end++;
        }
        return end;
    }

    /** Positions in which only one partition's offset varies, which is at least 1. */
    record Template(String before, String after) {
        static Template of(Map<Integer, Long> positions, int partition, boolean packed) {
            if (packed) {
                return new Template(PartitionRunsText.text(positions) + "," + partition + ":", "");
            }
            StringBuilder before = new StringBuilder();
            StringBuilder after = new StringBuilder();
            positions.forEach((other, offset) -> {
                if (offset > 0 && other < partition) {
                    before.append(other).append(':').append(offset).append(',');
                } else if (offset > 0 && other > partition) {
                    after.append(',').append(other).append(':').append(offset);
                }
            });
            return new Template(before.append(partition).append(':').toString(), after.toString());
        }

        String at(long offset) {
            return before + offset + after;
        }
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
