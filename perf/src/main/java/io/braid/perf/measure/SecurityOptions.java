package io.braid.perf.measure;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The {@code --command-config} option; a picocli mixin. */
public final class SecurityOptions {

    @Option(
            names = "--command-config",
            paramLabel = "FILE",
            defaultValue = "${env:BRAID_CLIENT_CONFIG}",
            converter = Reading.class,
            description = "Kafka client properties file with security.protocol, ssl.* and sasl.* (default:"
                    + " $BRAID_CLIENT_CONFIG).")
    private ClientProperties properties;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command;

    /**
     * Returns the brokers with the file's properties.
     *
     * @param bootstrap the value of {@code --bootstrap}; null selects the file's {@code bootstrap.servers}
     * @throws ParameterException if neither names a broker
     */
    public Brokers brokers(String bootstrap) {
        ClientProperties file = properties == null ? ClientProperties.NONE : properties;
        if (bootstrap != null) {
            return new Brokers(bootstrap, file);
        }
        String servers = file.forKafka().getOrDefault("bootstrap.servers", "");
        if (servers.isEmpty()) {
            throw new ParameterException(
                    command.commandLine(),
                    "no broker specified; pass --bootstrap, or set bootstrap.servers in --command-config");
        }
        return new Brokers(servers.replaceAll("\\s|[\\w.-]+://", ""), file);
    }

    /** Reads the file during argument parsing, so that an invalid file is a usage error. */
    static final class Reading implements ITypeConverter<ClientProperties> {
        @Override
        public ClientProperties convert(String file) {
            try {
                return ClientProperties.read(file);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
        }
    }
}
