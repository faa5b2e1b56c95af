package io.braid.cli.users;

import io.braid.cli.connection.ClientCommand;
import io.braid.protocol.json.Fields;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import picocli.CommandLine.Command;

@Command(name = "list", description = "List the users that have a password, with their SCRAM mechanisms.")
final class UsersListCommand extends ClientCommand {

    @Override
    protected void run() throws InterruptedException, ExecutionException {
        Admin admin = connect();
        new TreeMap<>(admin.describeUserScramCredentials().all().get())
                .forEach((user, description) -> print(user, mechanisms(description)));
    }

    static List<String> mechanisms(UserScramCredentialsDescription description) {
        return description.credentialInfos().stream()
                .map(info -> info.mechanism())
                .sorted()
                .map(ScramMechanism::mechanismName)
                .toList();
    }

    private void print(String user, List<String> mechanisms) {
        printRow(Fields.of("user", user).with("mechanisms", mechanisms), user + " " + String.join(",", mechanisms));
    }
}
