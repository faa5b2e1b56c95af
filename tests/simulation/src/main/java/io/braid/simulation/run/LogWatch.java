package io.braid.simulation.run;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.braid.protocol.invariant.BrokenInvariantException;
import io.braid.simulation.Violation;
import io.braid.simulation.cluster.World;
import io.braid.simulation.kernel.SimProcess;
import io.netty.util.IllegalReferenceCountException;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Copies the log of every process to the trace, and fails the run if a process logs an exception that only a bug explains. */
final class LogWatch extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private static final List<Class<?>> DEFECTS = List.of(
            Violation.class,
            BrokenInvariantException.class,
            Error.class,
            NullPointerException.class,
            IndexOutOfBoundsException.class,
            ClassCastException.class,
            ArithmeticException.class,
            NoSuchElementException.class,
            UnsupportedOperationException.class,
            ConcurrentModificationException.class,
            IllegalReferenceCountException.class);

    private final World world;

    private LogWatch(World world) {
        this.world = world;
    }

    static void install(World world, boolean tracing) {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        LogWatch watch = new LogWatch(world);
        watch.start();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(watch);
        if (tracing) {
            context.getLogger("io.braid").setLevel(Level.INFO);
            Optional.ofNullable(System.getProperty("braid.simulation.debug")).stream()
                    .flatMap(names -> Stream.of(names.split(",")))
                    .forEach(name -> context.getLogger(name).setLevel(Level.DEBUG));
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        if (!SimProcess.isCallerAlive()) {
            return;
        }
        Throwable thrown = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
        world.log(event.getLevel() + " " + event.getFormattedMessage() + (thrown == null ? "" : ": " + thrown));
        for (Throwable cause = thrown;
                cause != null && event.getLevel().isGreaterOrEqual(Level.WARN);
                cause = cause.getCause()) {
            for (Class<?> defect : DEFECTS) {
                if (defect.isInstance(cause)) {
                    world.kernel.fail(cause);
                }
            }
        }
    }
}
