package io.braid.cli.profiles;

import io.braid.cli.connection.Profiles;
import io.braid.cli.console.ConsoleCommand;
import io.braid.protocol.json.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** Base class of the commands that read or change the user's profiles. */
abstract class ProfileCommand extends ConsoleCommand {

    @Option(names = "--json", description = "Print JSON, one object per line.")
    boolean json;

    abstract void run(Profiles profiles) throws IOException;

    @Override
    protected void run() throws IOException {
        run(Profiles.ofUser());
    }

    void print(Map<String, Object> fields, String... text) {
        (json ? List.of(Json.of(fields)) : List.of(text)).forEach(console::line);
    }

    void warn(String problem) {
        console.error(problem);
    }

    /** Replaces a file atomically. A temporary file is readable only by its owner, so the result is too. */
    static void replace(Path file, String text) throws IOException {
        Path next = Files.createTempFile(Files.createDirectories(file.getParent()), ".new", "");
        try {
            Files.writeString(next, text);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(next);
        }
    }
}
