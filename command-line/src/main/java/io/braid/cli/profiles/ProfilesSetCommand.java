package io.braid.cli.profiles;

import io.braid.cli.connection.Endpoint;
import io.braid.cli.connection.Profiles;
import io.braid.cli.console.CliException;
import io.braid.protocol.json.Fields;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AdminClientConfig;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "set",
        description = "Create or update a profile. Properties that you do not specify remain unchanged.",
        sortOptions = false)
final class ProfilesSetCommand extends ProfileCommand {

    @Parameters(paramLabel = "NAME", description = "The profile name.")
    private String name;

    @Option(
            names = {"--bootstrap", "--bootstrap-server"},
            paramLabel = "HOST:PORT",
            description = "Comma-separated broker addresses.")
    private Optional<String> brokers = Optional.empty();

    @Option(
            names = {"--controller", "--bootstrap-controller"},
            paramLabel = "HOST:PORT",
            description = "Comma-separated controller addresses, for 'braid quorum'.")
    private Optional<String> controllers = Optional.empty();

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            description = "Copy the properties of a Kafka client file. Unlike --property, this keeps passwords out of"
                    + " your shell history.")
    private Optional<Path> source = Optional.empty();

    @Option(names = "--property", paramLabel = "KEY=VALUE", description = "Set a Kafka client property.")
    private Map<String, String> given = new LinkedHashMap<>();

    @Option(names = "--delete-property", paramLabel = "KEY", description = "Remove a property.")
    private List<String> deleted = new ArrayList<>();

    @Override
    void run(Profiles profiles) throws IOException {
        Path file = profiles.file(name);
        boolean exists = Files.exists(file);
        Map<String, String> properties = exists ? Profiles.read(file) : new TreeMap<>();
        source.ifPresent(other -> properties.putAll(Profiles.read(other)));
        properties.putAll(given);
        brokers.ifPresent(list -> properties.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, list));
        controllers.ifPresent(list -> properties.put(AdminClientConfig.BOOTSTRAP_CONTROLLERS_CONFIG, list));
        for (String key : deleted) {
            if (properties.remove(key) == null) {
                throw CliException.usage("profile " + name + " does not set " + key + "; see braid profiles describe");
            }
        }
        if (!Endpoint.validate(properties)) {
            throw CliException.usage("profile " + name + " needs an address: pass --bootstrap HOST:PORT");
        }
        // A profile must work in any working directory.
        properties.replaceAll((key, value) -> key.endsWith(".location") && !value.isEmpty()
                ? Path.of(value).toAbsolutePath().toString()
                : value);
        replace(file, format(properties));
        printOutcome(exists ? "updated" : "created", Fields.of("profile", name), name);
    }

    /** Formats the properties in ASCII, which Kafka's tools can also read, sorted and without a timestamp. */
    private static String format(Map<String, String> properties) throws IOException {
        Properties all = new Properties();
        properties.forEach(all::setProperty);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        all.store(bytes, null);
        return bytes.toString(StandardCharsets.ISO_8859_1)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .sorted()
                .collect(Collectors.joining("\n", "", "\n"));
    }
}
