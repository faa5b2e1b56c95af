package io.braid.broker.config;

import static io.braid.broker.config.value.ConfigType.oneOf;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigProblem;
import io.braid.broker.config.value.ConfigType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/**
 * The log levels of this process (resource BROKER_LOGGER, KIP-412). They can be changed at run time and revert to the
 * logging configuration on restart. Thread-safe.
 */
public final class LoggerLevels {
    public static final String ROOT = "root";

    /** Logback has no level above ERROR, so FATAL turns a logger off. */
    private static final String SILENT = "FATAL";

    private static final ConfigType<String> LEVEL = oneOf("TRACE", "DEBUG", "INFO", "WARN", "ERROR", SILENT);

    private final Optional<LoggerContext> context;
    /** The original levels of the loggers that were changed; null if the level was inherited. */
    private final Map<String, Level> configured = new HashMap<>();

    LoggerLevels(Optional<LoggerContext> context) {
        this.context = context;
    }

    /** Returns the loggers of this process. There are none unless it uses Logback. */
    public static LoggerLevels ofProcess() {
        return new LoggerLevels(
                LoggerFactory.getILoggerFactory() instanceof LoggerContext logback
                        ? Optional.of(logback)
                        : Optional.empty());
    }

    /** Returns every logger with its effective level. */
    public List<ConfigEntry> describe() {
        Map<String, ConfigEntry> entries = new TreeMap<>();
        for (Logger logger : context.map(LoggerContext::getLoggerList).orElse(List.of())) {
            String name = nameOf(logger);
            String level = shown(logger.getEffectiveLevel());
            entries.put(name, new ConfigEntry(keyOf(name), level, ConfigSource.LOGGER, false, List.of()));
        }
        return List.copyOf(entries.values());
    }

    /** Validates a logger name and level and returns the problem, if any. */
    public Optional<ConfigProblem> check(String name, String level) {
        return checkName(name).or(() -> keyOf(name).check(level));
    }

    /** Validates a logger name and returns the problem, if any. */
    public Optional<ConfigProblem> checkName(String name) {
        return find(name).isPresent()
                ? Optional.empty()
                : Optional.of(new ConfigProblem(name, "", "the logger does not exist"));
    }

    /** Sets a level that has passed {@link #check}. */
    public synchronized void set(String name, String level) {
        String word = LEVEL.parse(level);
        find(name).ifPresent(logger -> {
            if (!configured.containsKey(name)) {
                configured.put(name, logger.getLevel());
            }
            logger.setLevel(word.equals(SILENT) ? Level.OFF : Level.toLevel(word));
        });
    }

    /** Restores the level from the logging configuration. */
    public synchronized void reset(String name) {
        if (configured.containsKey(name)) {
            Level level = configured.remove(name);
            find(name).ifPresent(logger -> logger.setLevel(level));
        }
    }

    /** Looks up a logger without creating it. */
    private Optional<Logger> find(String name) {
        return context.map(loggers -> loggers.exists(name.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : name));
    }

    private static String nameOf(Logger logger) {
        return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
    }

    private static ConfigKey<String> keyOf(String name) {
        return ConfigKey.key(name, LEVEL, "INFO", "The level of the logger.");
    }

    private static String shown(Level level) {
        return level.levelInt == Level.OFF_INT ? SILENT : level.toString();
    }
}
