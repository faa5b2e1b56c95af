package io.braid.cli;

import io.braid.cli.acls.AclsCommand;
import io.braid.cli.backup.BackupCommand;
import io.braid.cli.backup.RestoreCommand;
import io.braid.cli.brokers.BrokersCommand;
import io.braid.cli.console.Console;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.ExitCode;
import io.braid.cli.console.FailedCommand;
import io.braid.cli.console.OutputClosedException;
import io.braid.cli.consume.ConsumeCommand;
import io.braid.cli.erase.EraseCommand;
import io.braid.cli.erase.ErasuresCommand;
import io.braid.cli.features.FeaturesCommand;
import io.braid.cli.groups.GroupsCommand;
import io.braid.cli.health.HealthCommand;
import io.braid.cli.help.CompletionCommand;
import io.braid.cli.help.HelpCommand;
import io.braid.cli.help.UsageErrors;
import io.braid.cli.log.LogCommand;
import io.braid.cli.mirror.MirrorCommand;
import io.braid.cli.node.NodeLauncher;
import io.braid.cli.node.NodeProcess;
import io.braid.cli.node.StartArguments;
import io.braid.cli.node.StartCommand;
import io.braid.cli.offsets.StartOffset;
import io.braid.cli.produce.ProduceCommand;
import io.braid.cli.profiles.ProfilesCommand;
import io.braid.cli.queues.QueuesCommand;
import io.braid.cli.quorum.QuorumCommand;
import io.braid.cli.quotas.QuotasCommand;
import io.braid.cli.rehearse.RehearseCommand;
import io.braid.cli.rules.RulesCommand;
import io.braid.cli.schemas.SchemasCommand;
import io.braid.cli.secure.SecureCommand;
import io.braid.cli.shards.BalancerCommand;
import io.braid.cli.shards.ShardsCommand;
import io.braid.cli.storage.StorageCommand;
import io.braid.cli.tokens.TokensCommand;
import io.braid.cli.topics.TopicsCommand;
import io.braid.cli.transactions.TransactionsCommand;
import io.braid.cli.units.Units;
import io.braid.cli.users.UsersCommand;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The root command: registers the subcommands and maps errors to exit codes. */
@Command(
        name = "braid",
        description = "A Kafka-compatible event streaming broker with very lightweight partitions.",
        synopsisSubcommandLabel = "COMMAND",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {"0:success", "1:failure", "2:invalid usage or configuration"})
final class BraidCommand {
    private static final List<String> NEED_ALL_COMMANDS = List.of("help", "completion");

    private BraidCommand() {}

    /**
     * Runs one command line.
     *
     * @return the exit code
     */
    static int run(Console console, NodeLauncher launcher, String... arguments) {
        Optional<String> undecoded = undecodedArgument(arguments);
        if (undecoded.isPresent()) {
            console.error(undecoded.get() + " has bytes that are invalid in your locale, or the character U+FFFD;"
                    + " pass it as UTF-8, and set a UTF-8 locale, such as LC_ALL=C.UTF-8");
            return ExitCode.USAGE;
        }
        int code;
        try {
            code = dispatch(console, launcher, arguments);
        } catch (OutOfMemoryError e) {
            code = FailedCommand.onOutOfMemory(console);
        }
        try {
            console.flush();
        } catch (OutputClosedException e) {
            return code;
        }
        return code;
    }

    /** Names the first argument in which the JVM has replaced bytes. Omits its value, which may be a password. */
    private static Optional<String> undecodedArgument(String... arguments) {
        for (int i = 0; i < arguments.length; i++) {
            if (arguments[i].indexOf('\uFFFD') >= 0) {
                String name = "argument " + (i + 1);
                if (arguments[i].matches("(?s)--[a-z0-9-]+=.*")) {
                    name += " (" + arguments[i].substring(0, arguments[i].indexOf('=')) + ")";
                } else if (i > 0 && arguments[i - 1].matches("--?[A-Za-z][a-z0-9-]*")) {
                    name += " (after " + arguments[i - 1] + ")";
                }
                return Optional.of(name);
            }
        }
        return Optional.empty();
    }

    private static int dispatch(Console console, NodeLauncher launcher, String... arguments) {
        Optional<StartArguments> start = StartArguments.plain(arguments);
        if (start.isPresent()) {
            return startNode(console, launcher, start.get());
        }
        String[] words = arguments.clone();
        if (words.length > 0 && Versions.OPTIONS.contains(words[0])) {
            words[0] = "version";
        }
        return commandLine(console, launcher, words).execute(words);
    }

    private static int startNode(Console console, NodeLauncher launcher, StartArguments arguments) {
        try {
            new NodeProcess(console, launcher).run(arguments);
            return ExitCode.DONE;
        } catch (InterruptedException | RuntimeException e) {
            return FailedCommand.exitCode(console, e);
        }
    }

    static CommandLine commandLine(Console console, NodeLauncher launcher, String... arguments) {
        Preloading preloading = Preloading.start();
        CommandLine line = new CommandLine(new BraidCommand());
        Map<String, Object> commands = subcommands(launcher);
        if (arguments.length > 0 && commands.containsKey(arguments[0]) && !NEED_ALL_COMMANDS.contains(arguments[0])) {
            // Register only the requested command: picocli's reflective setup takes longer than most commands.
            Object command = commands.get(arguments[0]);
            commands = Map.of(arguments[0], arguments.length > 1 ? narrowed(command, arguments[1]) : command);
        }
        commands.forEach(line::addSubcommand);
        for (CommandLine group : line.getSubcommands().values()) {
            if (!group.getSubcommands().isEmpty()) {
                group.getCommandSpec().usageMessage().synopsisSubcommandLabel("COMMAND");
                group.addSubcommand(new HelpCommand());
            }
        }
        PrintWriter out = new PrintWriter(new OutputStreamWriter(console.out(), StandardCharsets.UTF_8));
        line.setOut(out);
        line.setErr(new PrintWriter(new OutputStreamWriter(console.err(), StandardCharsets.UTF_8), true));
        line.registerConverter(Duration.class, new Units.Seconds());
        line.registerConverter(StartOffset.class, new StartOffset.Converter());
        line.setAbbreviatedSubcommandsAllowed(false);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler((e, args) -> onWrongUsage(console, e));
        line.setExecutionExceptionHandler((e, command, parsed) -> FailedCommand.exitCode(console, e));
        line.setExecutionStrategy(parsed -> {
            preloading.await();
            int code = new CommandLine.RunLast().execute(parsed);
            out.flush();
            return code;
        });
        prepare(console, line);
        line.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder(Versions.OPTIONS.toArray(String[]::new))
                        .description("Print the version, like the version command.")
                        .build());
        return line;
    }

    /** Reduces a command that only groups others to the requested one. Returns any other command unchanged. */
    private static Object narrowed(Object command, String requested) {
        if (command instanceof Class<?> group && group.getSuperclass() == Object.class) {
            for (Class<?> member : group.getAnnotation(Command.class).subcommands()) {
                if (member.getAnnotation(Command.class).name().equals(requested)) {
                    return CommandLine.Model.CommandSpec.create().addSubcommand(requested, new CommandLine(member));
                }
            }
        }
        return command;
    }

    /** Returns the subcommands by name, in the order in which the help lists them. */
    private static Map<String, Object> subcommands(NodeLauncher launcher) {
        Map<String, Object> commands = new LinkedHashMap<>();
        commands.put("start", new StartCommand(launcher));
        commands.put("topics", TopicsCommand.class);
        commands.put("groups", GroupsCommand.class);
        commands.put("queues", QueuesCommand.class);
        commands.put("transactions", TransactionsCommand.class);
        commands.put("users", UsersCommand.class);
        commands.put("tokens", TokensCommand.class);
        commands.put("acls", AclsCommand.class);
        commands.put("quotas", QuotasCommand.class);
        commands.put("rules", RulesCommand.class);
        commands.put("schemas", SchemasCommand.class);
        commands.put("mirror", MirrorCommand.class);
        commands.put("backup", BackupCommand.class);
        commands.put("restore", RestoreCommand.class);
        commands.put("erase", EraseCommand.class);
        commands.put("erasures", ErasuresCommand.class);
        commands.put("produce", ProduceCommand.class);
        commands.put("consume", ConsumeCommand.class);
        commands.put("health", HealthCommand.class);
        commands.put("balancer", BalancerCommand.class);
        commands.put("storage", StorageCommand.class);
        commands.put("shards", ShardsCommand.class);
        commands.put("brokers", BrokersCommand.class);
        commands.put("quorum", QuorumCommand.class);
        commands.put("features", FeaturesCommand.class);
        commands.put("log", LogCommand.class);
        commands.put("secure", SecureCommand.class);
        commands.put("profiles", ProfilesCommand.class);
        commands.put("completion", CompletionCommand.class);
        commands.put("help", HelpCommand.class);
        commands.put("version", VersionCommand.class);
        commands.put("rehearse", new RehearseCommand(launcher, (streams, words) -> run(streams, launcher, words)));
        return commands;
    }

    /** Gives each command its console and its help option. */
    private static void prepare(Console console, CommandLine line) {
        Object command = line.getCommand();
        if (command instanceof ConsoleCommand runnable) {
            runnable.attach(console, line);
        }
        line.getCommandSpec().mixinStandardHelpOptions(false);
        line.getCommandSpec()
                .addOption(CommandLine.Model.OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Show this help.")
                        .build());
        line.getSubcommands().values().forEach(subcommand -> prepare(console, subcommand));
    }

    private static int onWrongUsage(Console console, CommandLine.ParameterException e) {
        console.error(UsageErrors.message(e));
        return ExitCode.USAGE;
    }
}
