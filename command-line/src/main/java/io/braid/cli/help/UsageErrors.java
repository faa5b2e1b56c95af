package io.braid.cli.help;

import io.braid.broker.config.value.NearestName;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Words the errors of the argument parser, and suggests the command or option that the user probably meant. */
public final class UsageErrors {

    /** Other tools' names for Braid's commands and options. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("ls", List.of("list")),
            Map.entry("get", List.of("describe", "list")),
            Map.entry("show", List.of("describe", "list")),
            Map.entry("add", List.of("create", "set")),
            Map.entry("create", List.of("set", "add")),
            Map.entry("update", List.of("alter", "set")),
            Map.entry("rm", List.of("delete", "remove")),
            Map.entry("remove", List.of("delete")),
            Map.entry("delete", List.of("remove")),
            Map.entry("delete-records", List.of("trim")),
            Map.entry("reset-offsets", List.of("reset")),
            Map.entry("consumer-groups", List.of("groups")),
            Map.entry("cluster", List.of("health")),
            Map.entry("status", List.of("health")),
            Map.entry("brokers", List.of("--bootstrap")),
            Map.entry("broker-list", List.of("--bootstrap")),
            Map.entry("add-config", List.of("--config")));

    private UsageErrors() {}

    /** Returns the one-line message for invalid arguments. */
    public static String message(ParameterException e) {
        CommandSpec command = e.getCommandLine().getCommandSpec();
        List<String> unmatched = e.getCommandLine().getUnmatchedArguments();
        if (!unmatched.isEmpty()) { // A misspelled option may also be why a required one is missing.
            String word = unmatched.get(0);
            if (!command.subcommands().isEmpty()) {
                return unknownCommand(command, word);
            }
            String option = word.replaceFirst("=.*", "");
            Optional<String> meant = word.startsWith("--") ? nearest(option, options(command)) : Optional.empty();
            if (meant.isPresent()) {
                return "Unknown option: '" + option + "'; did you mean " + meant.get() + "?";
            }
        }
        return e.getMessage().replaceFirst("^Error: ", "") + "; " + seeHelp(command);
    }

    /** Returns the message for a word that names no subcommand of {@code parent}. */
    static String unknownCommand(CommandSpec parent, String word) {
        List<String> commands =
                visibleCommands(parent).stream().map(CommandSpec::name).toList();
        String problem = "Unknown " + (word.startsWith("-") ? "option" : "command") + ": '" + word + "'; ";
        Optional<String> meant =
                nearest(word, commands).filter(name -> !word.startsWith("-") || word.startsWith("--" + name));
        return problem
                + meant.map(name -> "did you mean " + parent.qualifiedName() + " " + name + "?")
                        .orElse((word.startsWith("-") ? "put options after the command; " : "") + seeHelp(parent));
    }

    static List<CommandSpec> visibleCommands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .filter(command -> !command.usageMessage().hidden())
                .toList();
    }

    private static List<String> options(CommandSpec command) {
        return command.options().stream()
                .filter(option -> !option.hidden())
                .flatMap(option -> Arrays.stream(option.names()))
                .filter(name -> name.startsWith("--"))
                .toList();
    }

    /** Finds a synonym, then a name that the word abbreviates, then a name of which it is a misspelling. */
    private static Optional<String> nearest(String word, List<String> names) {
        String bare = bare(word).toLowerCase(Locale.ROOT);
        if (bare.isEmpty()) {
            return Optional.empty();
        }
        // In short words, two edits reach unrelated names, unless the first letter has to match.
        Map<String, String> similar = new LinkedHashMap<>();
        names.stream()
                .filter(name -> bare.length() > 5 || bare(name).charAt(0) == bare.charAt(0))
                .forEach(name -> similar.put(bare(name), name));
        return SYNONYMS.getOrDefault(bare, List.of()).stream()
                .filter(names::contains)
                .findFirst()
                .or(() -> names.stream()
                        .filter(name -> bare(name).startsWith(bare))
                        .min(Comparator.comparingInt(String::length)))
                .or(() -> NearestName.of(bare, similar.keySet()).map(similar::get));
    }

    private static String bare(String name) {
        return name.replaceFirst("^-+", "");
    }

    private static String seeHelp(CommandSpec command) {
        return "see " + command.qualifiedName() + " --help";
    }
}
