package io.braid.cli.users;

import io.braid.cli.connection.ClientOptions;
import io.braid.cli.console.Console;
import io.braid.cli.console.ExitCode;
import io.braid.protocol.json.Json;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialsDescription;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "list",
        description = "List the users that have a password, with their SCRAM mechanisms.",
        sortOptions = false)
final class UsersListCommand implements Callable<Integer> {

    @Mixin
    private ClientOptions options = new ClientOptions();

    private final Console console;

    UsersListCommand(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws InterruptedException, ExecutionException {
        try (Admin admin = Admin.create(options.connected(Map.of()))) {
            new TreeMap<>(admin.describeUserScramCredentials().all().get())
                    .forEach((user, description) -> print(user, mechanisms(description)));
            return ExitCode.DONE;
        }
    }

    static List<String> mechanisms(UserScramCredentialsDescription description) {
        return description.credentialInfos().stream()
                .map(info -> info.mechanism())
                .sorted()
                .map(ScramMechanism::mechanismName)
                .toList();
    }

    private void print(String user, List<String> mechanisms) {
        if (options.json()) {
            Map<String, Object> line = new LinkedHashMap<>();
            line.put("user", user);
            line.put("mechanisms", mechanisms);
            console.line(Json.of(line));
            return;
        }
        console.line(user + " " + String.join(",", mechanisms));
    }
}
