package io.braid.cli;

import io.braid.broker.GeneratedPage;
import io.braid.cli.console.TestConsole;
import io.braid.cli.node.BraidNodeLauncher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Generates docs/reference/commands.md from the annotations that also produce the help. */
@Tag("smoke")
class CommandsPageTest {
    private static final String HEAD = """
            # Commands

            <!-- Generated from the annotations in command-line/src/main/java/io/braid/cli. Do not edit; regenerate with
                 mvn -pl command-line -am test -Dtest=CommandsPageTest -Dsurefire.failIfNoSpecifiedTests=false -Dbraid.docs.update=true -->

            This page has the same text as `braid help COMMAND`. The [guide](../guides/command-line.md) explains profiles, units and confirmations.
            Commands exit with 0 on success, 1 on failure, and 2 on invalid usage or configuration.
            """;

    private static final String OPTIONS = "| Argument | Description |\n|---|---|\n";

    /** An argument that has the same description in this many commands is described only once. */
    private static final int MIN_SHARED = 15;

    private final StringBuilder page = new StringBuilder(HEAD);

    @Test
    void pageMatchesTheCommands() throws IOException {
        CommandSpec root = BraidCommand.commandLine(new TestConsole().console(), new BraidNodeLauncher())
                .getCommandSpec();
        Map<String, Long> uses = descendants(root)
                .flatMap(CommandsPageTest::arguments)
                .filter(ArgSpec::isOption)
                .collect(Collectors.groupingBy(CommandsPageTest::row, Collectors.counting()));
        List<String> shared = uses.keySet().stream()
                .filter(row -> uses.get(row) >= MIN_SHARED)
                .sorted()
                .toList();

        page.append("\n| Command | Purpose |\n|---|---|\n");
        children(root)
                .forEach(command -> page.append("| [`%s`](#braid-%1$s) | %s |\n"
                        .formatted(command.name(), description(command).split("\\. |\\.$", 2)[0])));
        page.append("\n## Shared options\n\nEach command names the shared options that it accepts.\n\n")
                .append(OPTIONS);
        shared.forEach(page::append);
        descendants(root).forEach(command -> section(command, shared));

        GeneratedPage.check("reference/commands.md", page.toString());
    }

    /** Omits aliases, hidden commands, and the help command of each group. */
    private static Stream<CommandSpec> children(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden())
                .filter(child -> parent.parent() == null || !child.name().equals("help"));
    }

    private static Stream<CommandSpec> descendants(CommandSpec parent) {
        return children(parent).flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
    }

    private static Stream<ArgSpec> arguments(CommandSpec command) {
        return Stream.<ArgSpec>concat(
                        command.positionalParameters().stream(),
                        command.options().stream().filter(option -> !option.usageHelp()))
                .filter(argument -> !argument.hidden());
    }

    private void section(CommandSpec command, List<String> shared) {
        page.append(command.parent().parent() == null ? "\n## " : "\n### ").append(command.qualifiedName());
        page.append("\n\n").append(description(command)).append('\n');
        if (command.aliases().length > 0) {
            page.append("\nAlias: `")
                    .append(String.join("`, `", command.aliases()))
                    .append("`.\n");
        }
        if (arguments(command).findAny().isEmpty()) {
            return;
        }

        page.append("\n    ").append(synopsis(command)).append('\n');
        List<String> own = new ArrayList<>();
        List<String> common = new ArrayList<>();
        arguments(command).forEach(argument -> {
            if (argument instanceof OptionSpec option && shared.contains(row(option))) {
                common.add("`" + option.names()[0] + "`");
            } else {
                own.add(row(argument));
            }
        });
        if (!own.isEmpty()) {
            page.append('\n').append(OPTIONS).append(String.join("", own));
        }
        if (!common.isEmpty()) {
            page.append("\n[Shared options](#shared-options): ")
                    .append(common.stream().sorted().collect(Collectors.joining(", ")))
                    .append(".\n");
        }
    }

    private static String synopsis(CommandSpec command) {
        Stream<String> required = arguments(command)
                .filter(argument -> argument.isPositional() || (argument.required() && argument.group() == null))
                .map(argument -> argument instanceof OptionSpec option
                        ? option.names()[0] + value(option)
                        : usage((PositionalParamSpec) argument));
        boolean hasOptions = arguments(command)
                .anyMatch(argument -> argument.isOption() && (!argument.required() || argument.group() != null));
        return Stream.concat(Stream.of(command.qualifiedName()), required).collect(Collectors.joining(" "))
                + (hasOptions ? " [OPTIONS]" : "");
    }

    private static String usage(PositionalParamSpec parameter) {
        String label = parameter.paramLabel() + (parameter.isMultiValue() ? "..." : "");
        return parameter.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String value(OptionSpec option) {
        if (option.arity().max() == 0) {
            return "";
        }
        return option.arity().min() == 0 ? "[=" + option.paramLabel() + "]" : " " + option.paramLabel();
    }

    private static String row(ArgSpec argument) {
        String name = argument instanceof OptionSpec option
                ? String.join("`, `", option.names()) + value(option)
                : argument.paramLabel();
        return "| `" + name.replace("|", "\\|") + "` | " + markdown(argument.description()) + " |\n";
    }

    private static String description(CommandSpec command) {
        return markdown(command.usageMessage().description());
    }

    /** Joins lines of help, which are format strings, and escapes Markdown's special characters. */
    private static String markdown(String[] lines) {
        return String.join(" ", lines)
                .replace("%n", " ")
                .replace("%%", "%")
                .replaceAll("\\s+", " ")
                .strip()
                .replaceAll("[\\\\*|`\\[]|(?<!\\w)_", "\\\\$0")
                .replace("<", "&lt;");
    }
}
