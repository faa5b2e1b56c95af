package io.braid.cli.profiles;

import io.braid.cli.connection.Profiles;
import io.braid.cli.console.ConsoleCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import picocli.CommandLine.Option;

/** Base class of the commands that read or change the user's profiles. */
abstract class ProfileCommand extends ConsoleCommand {

    @Option(names = "--json", description = "Print JSON, one object per line.")
    private boolean json;

    abstract void run(Profiles profiles) throws IOException;

    @Override
    protected void run() throws IOException {
        run(Profiles.ofUser());
    }

    @Override
    protected final boolean json() {
        return json;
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
