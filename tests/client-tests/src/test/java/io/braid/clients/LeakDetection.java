package io.braid.clients;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.util.ResourceLeakDetector;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.slf4j.LoggerFactory;

/**
 * Fails a test class that drops a Netty buffer without releasing it. Every buffer is tracked (level paranoid). JUnit
 * loads this extension through META-INF/services, so it applies to all classes.
 */
public final class LeakDetection implements BeforeAllCallback, AfterAllCallback {
    private static final String SENTINEL = "dropped-on-purpose-";
    private static final Queue<String> REPORTS = new ConcurrentLinkedQueue<>();
    private static int sentinels;

    static {
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                REPORTS.add(event.getFormattedMessage());
            }
        };
        appender.start();
        ((Logger) LoggerFactory.getLogger(ResourceLeakDetector.class)).addAppender(appender);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        assertThat(takeLeaks()).as("buffers that were not released").isEmpty();
    }

    /**
     * Returns the leaks reported since the last call. It leaks two marker buffers in turn to flush out earlier leaks: a
     * garbage collection enqueues its references in no particular order, so only the second marker is certain to be
     * reported after them.
     */
    static synchronized List<String> takeLeaks() {
        awaitSentinel();
        awaitSentinel();
        List<String> leaks =
                REPORTS.stream().filter(report -> !report.contains(SENTINEL)).toList();
        REPORTS.clear();
        return leaks;
    }

    private static void awaitSentinel() {
        String mark = SENTINEL + sentinels++ + ".";
        drop(mark);
        Awaitility.await("the marker leak")
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(30))
                .until(() -> {
                    System.gc();
                    ByteBufAllocator.DEFAULT.heapBuffer(1).release(); // an allocation triggers the leak reports
                    return REPORTS.stream().anyMatch(report -> report.contains(mark));
                });
    }

    /** A separate method, so that no stack frame references the buffer. */
    private static void drop(String mark) {
        ByteBuf dropped = ByteBufAllocator.DEFAULT.heapBuffer(1);
        dropped.touch(mark);
    }
}
