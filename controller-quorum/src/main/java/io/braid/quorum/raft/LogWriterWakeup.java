package io.braid.quorum.raft;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the Raft log's writer thread as soon as its member closes. By itself, the thread checks for shutdown only once
 * per second, which would delay every controller stop. It also checks after each task, so this class submits a no-op
 * task that purges no segments. Ratis has no API for this; if the names that this class accesses by reflection change,
 * a stop just takes a second longer.
 */
final class LogWriterWakeup {
    private static final long POLL_MS = 2;

    private static final Logger LOG = LoggerFactory.getLogger(LogWriterWakeup.class);

    private final Thread thread;
    private volatile boolean closed;

    private LogWriterWakeup(Object writer) {
        this.thread = new Thread(() -> await(writer), "braid-log-writer-end");
        thread.setDaemon(true);
        thread.start();
    }

    /** Watches for the server to close, until {@link #forget} is called. */
    static LogWriterWakeup of(RaftServer server) {
        Object writer = null;
        try {
            RaftLog log = server.getDivision(RaftSetup.GROUP).getRaftLog();
            writer = field(log, "fileLogWorker").get(log);
        } catch (IOException | ReflectiveOperationException | RuntimeException e) {
            LOG.debug("cannot wake the metadata log writer; it will stop by itself", e);
        }
        return new LogWriterWakeup(writer);
    }

    private static Field field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private void await(Object writer) {
        try {
            if (writer == null) {
                return;
            }
            Field running = field(writer, "running");
            while (!closed && running.getBoolean(writer)) {
                Thread.sleep(POLL_MS);
            }
            if (!closed) {
                removeNothing(writer);
            }
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.debug("cannot wake the metadata log writer; it will stop by itself", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void removeNothing(Object writer) throws ReflectiveOperationException {
        for (Method method : writer.getClass().getDeclaredMethods()) {
            if (method.getName().equals("purge") && method.getParameterCount() == 1) {
                Constructor<?> segments = method.getParameterTypes()[0].getDeclaredConstructors()[0];
                segments.setAccessible(true);
                method.setAccessible(true);
                method.invoke(writer, segments.newInstance("the log is closed", null, List.of()));
            }
        }
    }

    /** Stops watching once the server is closed. */
    void forget() {
        closed = true;
    }
}
