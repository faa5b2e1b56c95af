package io.braid.broker.archive.point;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.log.store.ObjectStore;
import io.braid.log.store.StoreException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The notes that {@code braid backup copy} leaves in a cluster's store, so that erasures wait for second stores. A note is
 * the time of the second store's oldest point in decimal, a space, and its URL. Blocks.
 */
public record CopyReports(ObjectStore store, String clusterId) {
    private static final int MAX_BYTES = 8192;
    private static final Pattern NOTE = Pattern.compile("(\\d{1,18}) (.+)");

    private String prefix() {
        return clusterId + "/backups/copies/";
    }

    private String key(String url) {
        return prefix() + UUID.nameUUIDFromBytes(url.getBytes(UTF_8));
    }

    public void save(String url, long oldestMs) throws StoreException {
        store.put(key(url), ObjectStore.Content.of((oldestMs + " " + url).getBytes(UTF_8)));
    }

    public void remove(String url) throws StoreException {
        store.delete(List.of(key(url)));
    }

    /** Returns the time of each second store's oldest point, by URL. */
    public SortedMap<String, Long> list() throws StoreException {
        SortedMap<String, Long> oldest = new TreeMap<>();
        for (String key : ObjectCopy.sizes(store, prefix()).keySet()) {
            Matcher note = NOTE.matcher(new String(store.get(key, MAX_BYTES), UTF_8));
            if (!note.matches()) {
                throw Pack.corrupt(key);
            }
            oldest.put(note.group(2), Long.valueOf(note.group(1)));
        }
        return oldest;
    }
}
