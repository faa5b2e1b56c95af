package io.braid.broker.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.StackTraceElementProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import io.braid.protocol.text.ControlCharacters;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Arrays;
import java.util.Locale;

/**
 * Formats an event as one line of key=value pairs with the message last, followed by the stack trace if there is one.
 * Messages can contain strings from clients, so line breaks are removed and control characters are escaped.
 */
final class KeyValueLayout extends LayoutBase<ILoggingEvent> {
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    @Override
    public String doLayout(ILoggingEvent event) {
        StringBuilder line = new StringBuilder(256).append("time=");
        TIME.formatTo(Instant.ofEpochMilli(event.getTimeStamp()), line);
        String logger = event.getLoggerName();
        line.append(" level=")
                .append(event.getLevel())
                .append(" thread=")
                .append(event.getThreadName())
                .append(" logger=")
                .append(logger, logger.lastIndexOf('.') + 1, logger.length())
                .append(' ');
        line.append(oneLine(event.getFormattedMessage()));
        line.append(System.lineSeparator());
        if (event.getThrowableProxy() != null) {
            line.append(ThrowableProxyUtil.asString(new EscapedThrowable(event.getThrowableProxy())));
        }
        return line.toString();
    }

    private static String oneLine(String message) {
        String text = String.valueOf(message);
        StringBuilder line = new StringBuilder(text.length());
        boolean broken = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean breaks = c == '\n' || c == '\r';
            if (!breaks) {
                line.append(c);
            } else if (!broken) {
                line.append(' ');
            }
            broken = breaks;
        }
        return ControlCharacters.escape(line.toString());
    }

    /** An exception whose message, like those of its causes and suppressed exceptions, is one escaped line. */
    private record EscapedThrowable(IThrowableProxy original) implements IThrowableProxy {
        @Override
        public String getMessage() {
            return oneLine(original.getMessage());
        }

        @Override
        public String getClassName() {
            return original.getClassName();
        }

        @Override
        public StackTraceElementProxy[] getStackTraceElementProxyArray() {
            return original.getStackTraceElementProxyArray();
        }

        @Override
        public int getCommonFrames() {
            return original.getCommonFrames();
        }

        @Override
        public IThrowableProxy getCause() {
            return original.getCause() == null ? null : new EscapedThrowable(original.getCause());
        }

        @Override
        public IThrowableProxy[] getSuppressed() {
            return original.getSuppressed() == null
                    ? null
                    : Arrays.stream(original.getSuppressed())
                            .map(EscapedThrowable::new)
                            .toArray(IThrowableProxy[]::new);
        }

        @Override
        public boolean isCyclic() {
            return original.isCyclic();
        }
    }
}
