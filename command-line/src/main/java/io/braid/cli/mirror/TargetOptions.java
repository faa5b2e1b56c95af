package io.braid.cli.mirror;

import io.braid.broker.operator.AlterMirrorRequest;
import io.braid.broker.operator.AlterMirrorResponse;
import io.braid.cli.connection.BootstrapOption;
import io.braid.cli.connection.ClientOptions;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.Console;
import io.braid.cli.operator.OperatorClient;
import io.braid.cli.operator.OperatorSession;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options for the cluster that holds the copies, and for the output; picocli mixins. */
abstract class TargetOptions {

    private static final Duration TIMEOUT = AlterMirrorRequest.SOURCE_TIMEOUT.plusSeconds(12);

    @Mixin
    private BootstrapOption bootstrap = new BootstrapOption();

    @Option(
            names = "--profile",
            paramLabel = "NAME",
            description = "A profile from 'braid profiles' for this cluster. Default: $BRAID_PROFILE.")
    private String profile;

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    private SecurityOptions security; // created after parsing

    /** The options of a command whose {@code --command-config} belongs to the source. */
    static final class WithSource extends TargetOptions {

        @Option(
                names = "--target-config",
                paramLabel = "FILE",
                description = "A file of Kafka client properties for this cluster. Default: $BRAID_CLIENT_CONFIG.")
        private Path file;

        @Override
        Path file() {
            return file;
        }
    }

    /** The options of a command that does not connect to the source. */
    static final class Alone extends TargetOptions {

        @Option(
                names = {"--command-config", "--target-config"},
                paramLabel = "FILE",
                description = "A file of Kafka client properties for this cluster. Default: $BRAID_CLIENT_CONFIG.")
        private Path file;

        @Override
        Path file() {
            return file;
        }
    }

    /** Returns this cluster's client properties file, or null. */
    abstract Path file();

    /** Returns whether an option names this cluster. */
    boolean isNamed() {
        return bootstrap.isGiven() || profile != null || file() != null;
    }

    boolean json() {
        return json;
    }

    /** Prints a result: the fields with {@code --json}, and otherwise the text. */
    void print(Console console, Map<String, ?> fields, String text) {
        console.line(json ? Json.of(fields) : text);
    }

    ClientOptions client(Console console) {
        security().warnOfConflict(console);
        return ClientOptions.of(bootstrap, security(), json);
    }

    /** Connects to the cluster and runs the work. */
    void call(Console console, OperatorSession.Work work) throws InterruptedException {
        new OperatorSession(bootstrap, security()).call(console, TIMEOUT, work);
    }

    /** Sends a change, and prints the broker's warnings. */
    static AlterMirrorResponse alter(Console console, OperatorClient client, AlterMirrorRequest request)
            throws IOException, InterruptedException {
        AlterMirrorResponse response = client.send(request, AlterMirrorResponse.class);
        response.warnings().forEach(console::error);
        return response;
    }

    private SecurityOptions security() {
        if (security == null) {
            security = SecurityOptions.of(bootstrap, "--target-config", file(), profile);
        }
        return security;
    }
}
