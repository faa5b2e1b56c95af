package io.braid.broker.http.api;

import io.braid.broker.http.HttpLimits;

/**
 * The requested page of a list. Immutable.
 *
 * @param after the page starts after this element; "" for the first page
 */
public record Paging(String after, int limit) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = HttpLimits.MAX_PAGE_ELEMENTS;

    /** Reads the query parameters {@code after} and {@code limit}. */
    public static Paging of(Query query) {
        return new Paging(query.text("after", ""), query.number("limit", DEFAULT_LIMIT, 1, MAX_LIMIT));
    }

    /** Returns the smallest string that sorts after {@link #after}. */
    public String first() {
        return after.isEmpty() ? "" : after + '\0';
    }

    /** Returns the smallest number that the page may contain, for lists keyed by number. */
    public int firstNumber() {
        if (after.isEmpty()) {
            return 0;
        }
        if (!after.matches("[0-9]{1,9}")) {
            throw HttpError.invalid("invalid after=" + after + "; use the next value of the previous page");
        }
        return Integer.parseInt(after) + 1;
    }
}
