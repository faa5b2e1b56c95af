package io.braid.broker.view;

import io.braid.broker.access.Caller;
import io.braid.broker.shard.read.ReaderTrails;
import io.braid.protocol.runtime.NodeRuntime;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the reads of views and scans that miss records. Also counts the
 * fetches of mirror links that may miss replaced records. Thread-safe.
 */
public final class SkippedRecords {
    private static final Logger LOG = LoggerFactory.getLogger(SkippedRecords.class);
    private static final int MAX_LINES_PER_MINUTE = 64;
    private static final int MAX_NAME = 64;
    private static final Pattern INSTANCE =
            Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}|(?<!\\p{Alnum})\\d++(?!\\p{Alnum})");

    /** The values of the metric's label. */
    public enum Cause {
        RETENTION(
                "a reader of a view or scan continued after records that were deleted before it read them",
                "raise the retention or add consumers"),
        OLD_FORMAT("a view omitted records that an early release had stored", "read those topics directly"),
        ADDED_PARTITIONS(
                "a view gained partitions while a consumer that assigns its partitions was reading it",
                "make that consumer read the added partitions from offset 0"),
        UNVERIFIED(
                "the broker could not check whether readers of a scan have missed records",
                "check those readers for gaps"),
        UNVERIFIED_COPY(
                "a mirror link could not check whether its source has replaced copied records",
                "run braid mirror verify if the source has returned to a disk snapshot");

        public final String problem;
        public final String fix;

        Cause(String problem, String fix) {
            this.problem = problem;
            this.fix = fix;
        }

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final NodeRuntime runtime;
    private final Map<Cause, Long> counts = new EnumMap<>(Cause.class);
    private final Set<String> logged = new HashSet<>();
    private long minute;

    public SkippedRecords(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns a client id without the UUIDs and separate numbers that distinguish the instances of one application. */
    public static String applicationOf(String clientId) {
        if (clientId == null) {
            return "";
        }
        String name = INSTANCE.matcher(clientId).replaceAll("*");
        return name.length() <= MAX_NAME ? name : name.substring(0, MAX_NAME) + Integer.toHexString(name.hashCode());
    }

    /** Returns the identity of a new connection. */
    public static ReaderTrails.Reader newReader(Caller caller) {
        return new ReaderTrails.Reader(caller.principal(), applicationOf(caller.clientId()));
    }

    /** Reports one read, which {@code fields} describes as key=value pairs. */
    public synchronized void report(Cause cause, String fields) {
        counts.merge(cause, 1L, Long::sum);
        long now = TimeUnit.NANOSECONDS.toMinutes(runtime.nowNs());
        if (now != minute) {
            minute = now;
            logged.clear();
        }
        if (logged.size() < MAX_LINES_PER_MINUTE && logged.add(cause + fields)) {
            LOG.warn("event=records_skipped cause={} {}", cause.label(), fields.replaceAll("\\p{Cntrl}", "?"));
        }
    }

    public synchronized long count(Cause cause) {
        return counts.getOrDefault(cause, 0L);
    }
}
