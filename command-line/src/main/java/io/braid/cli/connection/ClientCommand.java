package io.braid.cli.connection;

import io.braid.cli.console.Console;
import io.braid.cli.console.ConsoleCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** Base class of the commands that connect as a Kafka client, and therefore also work with Apache Kafka. */
@Command(sortOptions = false)
public abstract class ClientCommand extends ConsoleCommand {
    protected final ClientOptions options = new ClientOptions();
    private final List<Admin> admins = new ArrayList<>();

    @Override
    public final void attach(Console console, CommandLine line) {
        super.attach(console, line);
        line.addMixin("options", options); // the help would list an inherited mixin before the command's options
    }

    @Override
    public final Integer call() throws Exception {
        options.warnOfConflict(console);
        try {
            return super.call();
        } finally {
            admins.forEach(Admin::close);
        }
    }

    /** Opens an admin client, which is closed when the command ends. */
    protected final Admin connect() {
        return connect(Map.of());
    }

    protected final Admin connect(Map<String, Object> defaults) {
        Admin admin = Admin.create(options.connected(defaults));
        admins.add(admin);
        return admin;
    }

    @Override
    protected final boolean json() {
        return options.json();
    }
}
