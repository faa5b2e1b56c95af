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
 * Suppresses repeated log lines and reports their number, first after a minute and then at growing intervals. Applies
 * only to the configured loggers, which write a line per connection or per attempt. Thread-safe.
 */
public final class RepetitionFilter extends Filter<ILoggingEvent> {
    private static final Marker COUNTED = MarkerFactory.getMarker("COUNTED");

    private final List<String> loggers = new ArrayList<>();
    private long intervalMs = 60_000;
    private Repetitions<ILoggingEvent> repetitions;
    private boolean scheduled;

    /** Applies the filter to a logger and its descendants. Logback configuration files can call this method. */
    public void addLogger(String name) {
        loggers.add(name);
    }

    /** Sets the reporting interval. Logback configuration files can call this method. */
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
        // Computed outside the lock, so that event loops do not contend when thousands of clients fail together.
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
            var unused = getContext()
                    .getScheduledExecutorService()
                    .schedule(this::report, intervalMs, TimeUnit.MILLISECONDS);
        }
    }

    private void report() {
        List<Repetitions.Suppressed<ILoggingEvent>> due;
        synchronized (this) {
            scheduled = false;
            due = repetitions.due(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
            schedule();
        }
        for (Repetitions.Suppressed<ILoggingEvent> lines : due) {
            ILoggingEvent last = lines.last();
            LoggerFactory.getLogger(last.getLoggerName())
                    .atLevel(Level.valueOf(last.getLevel().toString()))
                    .addMarker(COUNTED)
                    .log("{} repeated={}", last.getFormattedMessage(), lines.count());
        }
    }
}
