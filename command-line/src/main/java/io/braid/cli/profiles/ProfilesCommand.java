package io.braid.cli.profiles;

import io.braid.cli.connection.Profiles;
import io.braid.cli.console.CliException;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.CommonClientConfigs;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code braid profiles} command group. */
@Command(
        name = "profiles",
        description = "Store the addresses and credentials of clusters under names, for --profile.",
        subcommands = {
            ProfilesSetCommand.class,
            ProfilesCommand.Use.class,
            ProfilesCommand.ListAll.class,
            ProfilesCommand.Describe.class,
            ProfilesCommand.Delete.class
        })
public final class ProfilesCommand {

    private ProfilesCommand() {}

    @Command(name = "use", description = "Select the profile for commands that name no cluster.")
    static final class Use extends ProfileCommand {

        @Parameters(paramLabel = "NAME", arity = "0..1", description = "The profile name.")
        private String name;

        @Option(names = "--none", description = "Use the local node again.")
        private boolean none;

        @Override
        void run(Profiles profiles) throws IOException {
            if (none == (name != null)) {
                throw CliException.usage("specify either a profile name or --none");
            }
            if (none) {
                Files.deleteIfExists(profiles.currentFile());
            } else {
                profiles.existing(name);
                replace(profiles.currentFile(), name + "\n");
                Stream.of("BRAID_PROFILE", "BRAID_CLIENT_CONFIG", "BRAID_BOOTSTRAP")
                        .filter(variable ->
                                !System.getenv().getOrDefault(variable, "").isEmpty())
                        .forEach(variable ->
                                console.error(variable + " takes precedence over the current profile; unset it"));
            }
            print(Fields.of("profile", name).with("outcome", "selected"), none ? "using no profile" : "using " + name);
        }
    }

    @Command(name = "list", description = "List the profiles with their brokers.")
    static final class ListAll extends ProfileCommand {

        @Override
        void run(Profiles profiles) {
            String current = profiles.current().orElse("");
            for (String name : profiles.names()) {
                String brokers = Profiles.read(profiles.file(name)).get(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
                printRow(Fields.of("profile", name).with("bootstrap", brokers).with("current", name.equals(current)));
            }
        }
    }

    @Command(name = "describe", description = "Show the file and properties of a profile, without its secrets.")
    static final class Describe extends ProfileCommand {

        private static final Pattern SECRET = Pattern.compile(
                "password|secret|passphrase|jaas|user\\.info|\\.(key|token)$", Pattern.CASE_INSENSITIVE);

        @Parameters(paramLabel = "NAME", description = "The profile name.")
        private String name;

        @Override
        void run(Profiles profiles) {
            Path file = profiles.existing(name);
            Map<String, String> properties = Profiles.read(file);
            properties.replaceAll((key, value) ->
                    SECRET.matcher(key).find() ? "(hidden)" : value.replaceAll("://[^/@,]*@", "://(hidden)@"));
            print(
                    Fields.of("profile", name).with("file", file.toString()).with("properties", properties),
                    "profile=" + name + " file=" + file,
                    properties.entrySet().stream().map(String::valueOf).toList());
        }
    }

    @Command(name = "delete", description = "Delete a profile.")
    static final class Delete extends ProfileCommand {

        @Parameters(paramLabel = "NAME", description = "The profile name.")
        private String name;

        @Mixin
        private DryRun dryRun = new DryRun();

        @Override
        void run(Profiles profiles) throws IOException {
            Path file = profiles.existing(name);
            if (!dryRun.isSet()) {
                if (profiles.current().equals(Optional.of(name))) {
                    Files.delete(profiles.currentFile());
                }
                Files.delete(file);
            }
            printChange(dryRun, "delete", "deleted", Fields.of("profile", name), name);
        }
    }
}
