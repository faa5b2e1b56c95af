package io.braid.broker.config;

import static io.braid.broker.config.ConfigType.oneOf;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.LoggerFactory;

/**
 * The loggers of this process and their levels, which may be changed while it runs and are what the logging configuration says
 * again after a restart (resource BROKER_LOGGER, KIP-412). Thread-safe.
 */
public final class LoggerLevels {
    public static final String ROOT = "root";

    /** Logback has nothing above ERROR, so that this silences a logger. */
    private static final String SILENT = "FATAL";

    private static final ConfigType<String> LEVEL = oneOf("TRACE", "DEBUG", "INFO", "WARN", "ERROR", SILENT);

    private final Optional<LoggerContext> context;
    /** What loggers had before they were first changed here; null for the level of their parent. */
    private final Map<String, Level> configured = new HashMap<>();

    LoggerLevels(Optional<LoggerContext> context) {
        this.context = context;
    }

    /** Those of this process; there are none unless it logs with Logback. */
    public static LoggerLevels ofProcess() {
        return new LoggerLevels(
                LoggerFactory.getILoggerFactory() instanceof LoggerContext logback
                        ? Optional.of(logback)
                        : Optional.empty());
    }

    /** Every logger with the level that it has or inherits. */
    public List<ConfigEntry> describe() {
        Map<String, ConfigEntry> entries = new TreeMap<>();
        for (Logger logger : context.map(LoggerContext::getLoggerList).orElse(List.of())) {
            String name = nameOf(logger);
            String level = shown(logger.getEffectiveLevel());
            entries.put(name, new ConfigEntry(keyOf(name), level, ConfigSource.LOGGER, false, List.of()));
        }
        return List.copyOf(entries.values());
    }

    /** What is wrong with a level for a logger; empty when nothing is. */
    public Optional<ConfigProblem> check(String name, String level) {
        return checkName(name).or(() -> keyOf(name).check(level));
    }

    /** What is wrong with the name of a logger; empty when nothing is. */
    public Optional<ConfigProblem> checkName(String name) {
        return find(name).isPresent()
                ? Optional.empty()
                : Optional.of(new ConfigProblem(name, "", "there is no such logger"));
    }

    /** Sets a level that {@link #check} has nothing against. */
    public synchronized void set(String name, String level) {
        String word = LEVEL.parse(level);
        find(name).ifPresent(logger -> {
            if (!configured.containsKey(name)) {
                configured.put(name, logger.getLevel());
            }
            logger.setLevel(word.equals(SILENT) ? Level.OFF : Level.toLevel(word));
        });
    }

    /** Gives a logger back the level that it has by the logging configuration. */
    public synchronized void reset(String name) {
        if (configured.containsKey(name)) {
            Level level = configured.remove(name);
            find(name).ifPresent(logger -> logger.setLevel(level));
        }
    }

    /** The logger of a name, without making one that does not exist. */
    private Optional<Logger> find(String name) {
        return context.map(loggers -> loggers.exists(name.equals(ROOT) ? Logger.ROOT_LOGGER_NAME : name));
    }

    private static String nameOf(Logger logger) {
        return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
    }

    private static ConfigKey<String> keyOf(String name) {
        return ConfigKey.key(name, LEVEL, "INFO", "", "Level of the logger.");
    }

    private static String shown(Level level) {
        return level.levelInt == Level.OFF_INT ? SILENT : level.toString();
    }
}
