package io.braid.broker.http.api;

import com.fasterxml.jackson.core.JsonGenerator;
import io.braid.broker.http.HttpLimits;
import java.io.IOException;
import java.util.Optional;

/**
 * Which part of a list is wanted. Immutable.
 *
 * @param after the page begins behind that element; "" for the first page
 */
public record Paging(String after, int limit) {
    private static final int USUAL = 100;
    private static final int MOST = HttpLimits.MAX_PAGE_ELEMENTS;

    /** The parameters {@code after} and {@code limit}. */
    public static Paging of(Query query) {
        return new Paging(query.text("after", ""), query.number("limit", USUAL, 1, MOST));
    }

    /** The smallest text behind {@link #after}. */
    public String first() {
        return after.isEmpty() ? "" : after + '\0';
    }

    /** For lists of numbers: the smallest one that may be in the page. */
    public int firstNumber() {
        if (after.isEmpty()) {
            return 0;
        }
        if (!after.matches("[0-9]{1,9}")) {
            throw Refusal.invalid("after=" + after + " is not the next of a page before");
        }
        return Integer.parseInt(after) + 1;
    }

    /** What the next page comes after; nothing when there is none. */
    public static void writeNext(JsonGenerator out, Optional<String> next) throws IOException {
        if (next.isPresent()) {
            out.writeStringField("next", next.get());
        }
    }
}
