package io.braid.protocol.keys;

import java.util.List;

/**
 * The result of a {@link KeyQuery}.
 *
 * @param pages one for each key, in the order of the query. If the byte limit or the timeout ended the read, only the
 *     first keys have a page, but at least one does
 * @param placement the topic's placement when the last page was read
 * @param leaders the brokers that served the last page, which are the best guess for a similar read
 */
public record KeyResult(List<KeyPage> pages, KeyPlacement placement, List<Integer> leaders) {
    /** Returns the page of the first key. */
    public KeyPage page() {
        return pages.get(0);
    }
}
