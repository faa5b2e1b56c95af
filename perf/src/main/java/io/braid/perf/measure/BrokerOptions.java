package io.braid.perf.measure;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that identify the cluster under test; a picocli mixin. */
public final class BrokerOptions {

    @Option(
            names = "--bootstrap",
            paramLabel = "HOST:PORT,...",
            description = "Bootstrap brokers (default: bootstrap.servers of --command-config).")
    private String bootstrap;

    @Mixin
    private SecurityOptions security = new SecurityOptions();

    @Option(
            names = "--broker",
            paramLabel = "NAME",
            description = "Broker name in result lines (default: braid or kafka, detected).")
    private Optional<String> broker = Optional.empty();

    @Option(
            names = "--pid",
            paramLabel = "PID,...",
            split = ",",
            description = "Local broker processes whose CPU, memory and file descriptors to report.")
    private List<Long> pids = List.of();

    public Brokers brokers() {
        return security.brokers(bootstrap);
    }

    /**
     * Returns the first bootstrap address.
     *
     * @throws ParameterException if the address has no port
     */
    public InetSocketAddress address(CommandSpec command) {
        String first = brokers().bootstrap().split(",", 2)[0];
        int colon = first.lastIndexOf(':');
        if (colon < 0) {
            throw new ParameterException(command.commandLine(), "--bootstrap must be HOST:PORT");
        }
        return new InetSocketAddress(first.substring(0, colon), Integer.parseInt(first.substring(colon + 1)));
    }

    /** Returns the broker's heap usage after a full GC, or empty unless exactly one pid is given. */
    public Optional<Long> heapAfterGc() throws IOException, InterruptedException {
        return pids.size() == 1 ? Optional.of(ProcessStats.heapAfterGc(pids.get(0))) : Optional.empty();
    }

    public List<Long> pids() {
        return pids;
    }

    /** Returns the value of {@code --broker}, or else the detected implementation. */
    public String name(Admin admin) {
        return broker.isPresent() ? broker.get() : BrokerName.of(admin, brokers());
    }
}
