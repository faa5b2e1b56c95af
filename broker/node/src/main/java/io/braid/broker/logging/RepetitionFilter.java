package io.braid.broker.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.MarkerFactory;
import org.slf4j.event.Level;

/**
 * Lets one of many equal lines through, and tells how many more there were: after a minute, and ever less often while they keep coming. For
 * loggers that speak for each connection or each attempt; what others say passes. Thread-safe.
 */
public final class RepetitionFilter extends Filter<ILoggingEvent> {
    private static final Marker COUNTED = MarkerFactory.getMarker("COUNTED");

    private final List<String> loggers = new ArrayList<>();
    private long intervalMs = 60_000;
    private Repetitions<ILoggingEvent> repetitions;
    private boolean scheduled;

    /** Counts the lines of a logger and of those below it. For the configuration. */
    public void addLogger(String name) {
        loggers.add(name);
    }

    /** For the configuration. */
    public void setIntervalMs(long intervalMs) {
        this.intervalMs = intervalMs;
    }

    @Override
    public void start() {
        repetitions = new Repetitions<>(intervalMs);
        super.start();
    }

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!isStarted() || !isCounted(event)) {
            return FilterReply.NEUTRAL;
        }
        // Thousands of clients that fail at once must not make the event loops wait for one another here.
        String kind = Repetitions.kindOf(event.getLevel() + event.getLoggerName() + event.getFormattedMessage());
        synchronized (this) {
            boolean isNew = repetitions.isNew(kind, event, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            schedule();
            return isNew ? FilterReply.NEUTRAL : FilterReply.DENY;
        }
    }

    private boolean isCounted(ILoggingEvent event) {
        List<Marker> markers = event.getMarkerList();
        return (markers == null || !markers.contains(COUNTED))
                && loggers.stream().anyMatch(event.getLoggerName()::startsWith);
    }

    private void schedule() {
        if (!scheduled && !repetitions.isEmpty()) {
            scheduled = true;
            var unused =
                    getContext().getScheduledExecutorService().schedule(this::tell, intervalMs, TimeUnit.MILLISECONDS);
        }
    }

    private void tell() {
        List<Repetitions.HeldBack<ILoggingEvent>> due;
        synchronized (this) {
            scheduled = false;
            due = repetitions.due(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            schedule();
        }
        for (Repetitions.HeldBack<ILoggingEvent> lines : due) {
            ILoggingEvent last = lines.last();
            LoggerFactory.getLogger(last.getLoggerName())
                    .atLevel(Level.valueOf(last.getLevel().toString()))
                    .addMarker(COUNTED)
                    .log("{} repeated={}", last.getFormattedMessage(), lines.count());
        }
    }
}
