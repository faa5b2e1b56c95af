package io.braid.broker.http.api;

import io.braid.broker.handler.PageCollector;
import io.braid.broker.http.HttpLimits;
import java.util.Locale;

/**
 * The requested page of a list. Immutable.
 *
 * @param after the page starts after this element; "" for the first page
 * @param contains the substring that the names must have, in lower case; "" matches everything
 */
public record Paging(String after, int limit, String contains) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = HttpLimits.MAX_PAGE_ELEMENTS;

    /** Reads the query parameters {@code after}, {@code limit} and {@code contains}. */
    public static Paging of(Query query) {
        String contains = query.text("contains", "").toLowerCase(Locale.ROOT);
        return new Paging(query.text("after", ""), query.number("limit", DEFAULT_LIMIT, 1, MAX_LIMIT), contains);
    }

    public boolean isSearch() {
        return !contains.isEmpty();
    }

    /** Returns whether a name has the substring, in any case. */
    public boolean matches(String name) {
        return !isSearch() || name.toLowerCase(Locale.ROOT).contains(contains);
    }

    public <T> PageCollector<T> collector() {
        return new PageCollector<>(after, limit);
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
            throw invalidCursor();
        }
        return Integer.parseInt(after) + 1;
    }

    public HttpError invalidCursor() {
        return HttpError.invalid("invalid after=" + after + "; use the next value of the previous page");
    }
}
