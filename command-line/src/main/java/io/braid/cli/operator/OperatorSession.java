package io.braid.cli.operator;

import io.braid.broker.config.value.HostPort;
import io.braid.cli.connection.BootstrapOption;
import io.braid.cli.connection.SecurityOptions;
import io.braid.cli.console.CliException;
import io.braid.cli.console.Console;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Runs a command's work with an {@link OperatorClient}, and explains connection failures. */
public record OperatorSession(BootstrapOption bootstrap, SecurityOptions security) {

    /**
     * Connects to the cluster and runs the work.
     *
     * @throws CliException if the cluster rejects a request or does not respond
     */
    public void call(Console console, Duration timeout, Consumer<OperatorClient> work) {
        security.warnOfConflict(console);
        security.warnOfUnused(console);
        try (OperatorClient client = new OperatorClient(brokers(), timeout, security.forBraid(Map.of()))) {
            work.accept(client);
        } catch (OperatorException e) {
            String advice = e.getMessage().startsWith("cannot connect") ? bootstrap.advice(security, Map.of()) : "";
            throw CliException.failed(mismatch().orElse(e.getMessage() + advice), e);
        }
    }

    /** Diagnoses security settings that do not match the listener. A broker just closes such a connection. */
    private Optional<String> mismatch() {
        return brokers().stream()
                .flatMap(broker -> security.mismatch(broker, Map.of()).stream())
                .findFirst();
    }

    private List<HostPort> brokers() {
        return bootstrap.brokers(security, Map.of());
    }
}
