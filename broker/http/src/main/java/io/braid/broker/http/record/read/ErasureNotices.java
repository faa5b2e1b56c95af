package io.braid.broker.http.record.read;

import io.braid.controller.MetadataVersion;
import io.braid.image.ClusterImage;
import io.braid.image.ErasedKeys;
import io.braid.image.Erasure;
import io.braid.image.Erasures;
import io.braid.image.TopicImage;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the erasures of keys that a reader must learn of, because no tombstone reports them. An erasure leaves no record, so
 * each cursor ends with a <em>mark</em>: the last erasure that its reader knows, as in {@code 0:17@Xc0VbAq3TlWb8yFhJ1n5Zg@412}.
 * A topic without erasures has no mark. Used by one thread at a time.
 */
public final class ErasureNotices {
    /** The mark of a client that has no records from earlier responses. */
    static final long NOTHING_READ = Long.MAX_VALUE;

    private static final Pattern MARKED = Pattern.compile("(.*@[A-Za-z0-9_-]{22}[^@]*)@([0-9]{1,18})");

    private final TopicImage topic;
    private final Optional<byte[]> key;
    private final long clientMark;

    /** False while the cluster may contain nodes that cannot parse a mark. */
    private final boolean hasMarks;

    private Erasures seen;
    private long mark;

    /** @param key the stored bytes of the only key that the reader follows */
    ErasureNotices(TopicImage topic, Optional<byte[]> key, long clientMark, ClusterImage image) {
        this.topic = topic;
        this.key = key;
        this.clientMark = clientMark;
        this.hasMarks = image.metadataVersion() >= MetadataVersion.ATOMIC_APPENDS;
        see(image.erasures());
    }

    static String withoutMark(String cursor) {
        return marked(cursor).map(parts -> parts.group(1)).orElse(cursor);
    }

    static long markIn(String cursor) {
        return marked(cursor).map(parts -> Long.parseLong(parts.group(2))).orElse(0L);
    }

    private static Optional<Matcher> marked(String cursor) {
        return cursor.indexOf('@') == cursor.lastIndexOf('@')
                ? Optional.empty()
                : Optional.of(MARKED.matcher(cursor)).filter(Matcher::matches);
    }

    long mark() {
        return mark;
    }

    /** Appends the mark to a cursor that has a topic id. */
    String appendTo(String cursor) {
        return mark == 0 ? cursor : cursor + "@" + mark;
    }

    private void see(Erasures now) {
        seen = now;
        mark = hasMarks ? now.lastOfKeys(topic) : 0;
    }

    /** Returns the warnings for the erasures since the client has received its cursor. */
    public Set<ScanWarning> missed() {
        Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
        if (mark > clientMark) {
            seen.ofKeysAfter(topic, clientMark).forEach(erasure -> add(erasure, warnings));
        }
        return warnings;
    }

    /** Returns the warnings for the erasures that have started since the previous call. */
    public Set<ScanWarning> poll(Erasures now) {
        Erasures earlier = seen;
        if (now.lastVersion() == earlier.lastVersion()) {
            seen = now;
            return Set.of();
        }
        see(now);
        Set<ScanWarning> warnings = EnumSet.noneOf(ScanWarning.class);
        now.forEachStart(earlier, erasure -> add(erasure, warnings));
        return warnings;
    }

    private void add(Erasure erasure, Set<ScanWarning> warnings) {
        String name = erasure.scope().name();
        boolean applies = !erasure.erasesTopics()
                && topic.asView().map(view -> name.startsWith(view.prefix())).orElse(name.equals(topic.name()))
                && seen.extent(erasure.id())
                        .filter(extent -> extent.tombstones() > 0)
                        .isEmpty();
        if (!applies) {
            return;
        }
        ErasedKeys erased = erasure.keys();
        if (key.isEmpty() || erasure.isFinished()) { // a finished erasure no longer knows its keys
            warnings.add(ScanWarning.RECORDS_ERASED);
        } else if (erased.contains(ErasedKeys.hash(erased.salt(), ByteBuffer.wrap(key.get())))) {
            warnings.add(ScanWarning.KEY_ERASED);
        }
    }
}
