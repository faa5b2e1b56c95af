package io.braid.cli.schemas;

import io.braid.cli.connection.BrokerRegistry;
import io.braid.cli.connection.ClientCommand;
import io.braid.cli.console.CliException;
import java.io.IOException;

/** Base class of the commands that use the built-in registry. */
abstract class RegistryCommand extends ClientCommand {
    abstract void run(RegistryApi registry) throws IOException;

    @Override
    protected final void run() {
        try (BrokerRegistry broker = new BrokerRegistry(options)) {
            run(new RegistryApi(broker::send));
        } catch (IOException e) {
            throw CliException.failed(e.getMessage(), e);
        }
    }
}
