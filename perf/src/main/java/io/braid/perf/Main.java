package io.braid.perf;

import io.braid.perf.balance.BalanceCommand;
import io.braid.perf.compare.CompareCommand;
import io.braid.perf.compare.RegressionCommand;
import io.braid.perf.devices.DevicesCommand;
import io.braid.perf.durable.CodecsCommand;
import io.braid.perf.durable.FsyncCommand;
import io.braid.perf.durable.LinksCommand;
import io.braid.perf.fleet.FillCommand;
import io.braid.perf.fleet.FleetCommand;
import io.braid.perf.fleet.archive.ArchiveCommand;
import io.braid.perf.groups.GroupLoadCommand;
import io.braid.perf.load.CatchUpCommand;
import io.braid.perf.load.ConnectionsCommand;
import io.braid.perf.load.ConsumeLoadCommand;
import io.braid.perf.load.EndToEndCommand;
import io.braid.perf.load.ProduceLoadCommand;
import io.braid.perf.load.SoakCommand;
import io.braid.perf.load.SpreadCommand;
import io.braid.perf.load.StandbyCommand;
import io.braid.perf.load.TenantsCommand;
import io.braid.perf.mirror.MirrorCommand;
import io.braid.perf.pipeline.PipelineClientsCommand;
import io.braid.perf.pipeline.PipelineCommand;
import io.braid.perf.profile.AccountCommand;
import io.braid.perf.profile.ProfileCommand;
import io.braid.perf.queue.QueueCommand;
import io.braid.perf.queue.QueueDelaysCommand;
import io.braid.perf.queue.QueuePartitionsCommand;
import io.braid.perf.queue.QueueTenantsCommand;
import io.braid.perf.replay.ReplayCommand;
import io.braid.perf.report.ReportCommand;
import io.braid.perf.routing.RoutingCommand;
import io.braid.perf.scaling.PartitionsCommand;
import io.braid.perf.scaling.StabilityCommand;
import io.braid.perf.streams.StreamsCommand;
import io.braid.perf.transactions.TransactionLoadCommand;
import io.braid.perf.validation.ValidationCommand;
import io.braid.perf.view.ViewsCommand;
import io.braid.protocol.text.ControlCharacters;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The entry point of {@code braid perf}, with one subcommand per tool. */
@Command(
        name = "braid perf",
        mixinStandardHelpOptions = true,
        description = "Generate load and measure the performance of a cluster.",
        subcommands = {
            ProduceLoadCommand.class,
            ConsumeLoadCommand.class,
            EndToEndCommand.class,
            ReplayCommand.class,
            SpreadCommand.class,
            SoakCommand.class,
            ConnectionsCommand.class,
            DevicesCommand.class,
            StreamsCommand.class,
            TenantsCommand.class,
            CatchUpCommand.class,
            FleetCommand.class,
            PipelineCommand.class,
            PipelineClientsCommand.class,
            ArchiveCommand.class,
            BalanceCommand.class,
            FillCommand.class,
            GroupLoadCommand.class,
            TransactionLoadCommand.class,
            CompareCommand.class,
            RegressionCommand.class,
            FsyncCommand.class,
            CodecsCommand.class,
            LinksCommand.class,
            MirrorCommand.class,
            PartitionsCommand.class,
            StabilityCommand.class,
            ReportCommand.class,
            ProfileCommand.class,
            AccountCommand.class,
            RoutingCommand.class,
            StandbyCommand.class,
            ViewsCommand.class,
            ValidationCommand.class,
            QueueCommand.class,
            QueueDelaysCommand.class,
            QueuePartitionsCommand.class,
            QueueTenantsCommand.class
        })
public final class Main {

    private Main() {}

    /** Runs the command and exits with 0 on success, 1 on failure or 2 on a usage error. */
    public static void main(String[] arguments) {
        System.exit(commandLine().execute(arguments));
    }

    /** Returns the command line with all subcommands. */
    public static CommandLine commandLine() {
        return commandLine(new Main());
    }

    /** Returns a command line that reports errors caused by brokers in one line, without a stack trace. */
    public static CommandLine commandLine(Object root) {
        CommandLine line = new CommandLine(root).setHelpFactory(HelpWithDefaults::new);
        return line.setExecutionExceptionHandler((e, command, parsed) -> {
            if (!isBrokerFailure(e)) {
                throw e;
            }
            Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
            String further =
                    cause.getCause() == null ? "" : ": " + cause.getCause().getMessage();
            command.getErr()
                    .println(command.getCommandSpec().qualifiedName() + ": "
                            + ControlCharacters.escape(cause.getMessage() + further));
            return 1;
        });
    }

    /**
     * Returns whether the exception comes from the brokers rather than from a bug, in which case its stack trace is
     * useless.
     */
    private static boolean isBrokerFailure(Exception e) {
        return e instanceof TimeoutException
                || e instanceof KafkaException
                || (e instanceof ExecutionException && e.getCause() instanceof KafkaException);
    }
}
