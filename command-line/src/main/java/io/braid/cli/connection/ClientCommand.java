package io.braid.cli.connection;

import io.braid.cli.console.Console;
import io.braid.cli.console.ConsoleCommand;
import io.braid.cli.console.DryRun;
import io.braid.protocol.json.Fields;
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

    /** Prints a result: the fields with {@code --json}, and otherwise the text. */
    protected final void print(Map<String, ?> fields, String text) {
        options.print(console, fields, text);
    }

    /** Prints the outcome of a change, as in "deleted orders" or "would delete orders". */
    protected final void printChange(DryRun dryRun, String planned, String done, Fields fields, String subject) {
        print(fields.with("outcome", dryRun.outcome(done)), dryRun.verb(planned, done) + " " + subject);
    }

    protected final void printRow(Map<String, ?> fields, String text) {
        printRow(options.json(), fields, text);
    }
}
