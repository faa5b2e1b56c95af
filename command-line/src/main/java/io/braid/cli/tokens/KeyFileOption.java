package io.braid.cli.tokens;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.token.IssuerKey;
import io.braid.cli.console.CliException;
import io.braid.cli.secure.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;

/** The file of signing keys. Changes are written in place, which keeps the file's owner and any bind mount. */
final class KeyFileOption {
    @Option(
            names = "--file",
            required = true,
            paramLabel = "FILE",
            description = "The file of signing keys, as in stream.token.keys.file.")
    private Path file;

    Map<String, IssuerKey> keys() throws IOException {
        return IssuerKey.parse(new String(Files.readAllBytes(file), UTF_8), problem -> {
            throw CliException.usage(file + ", " + problem);
        });
    }

    void add(IssuerKey key) throws IOException {
        String line = key.id() + " " + key.secret() + " " + key.user() + "\n";
        if (!Files.exists(file)) {
            SecretFile.write(file, line);
            return;
        }
        if (keys().containsKey(key.id())) {
            throw CliException.failed(file + " already has the key " + key.id() + "; choose another id");
        }
        String text = Files.readString(file, ISO_8859_1);
        Files.writeString(file, text.isEmpty() || text.endsWith("\n") ? line : "\n" + line, StandardOpenOption.APPEND);
    }

    /** Removes a key even if other lines are invalid, and keeps their bytes in any encoding. */
    void remove(String id) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(file, ISO_8859_1));
        if (!lines.removeIf(line -> IssuerKey.parse(new String(line.getBytes(ISO_8859_1), UTF_8), problem -> {})
                .containsKey(id))) {
            throw missing(id);
        }
        Files.write(file, lines, ISO_8859_1);
    }

    CliException missing(String id) {
        return CliException.failed(file + " has no key " + id + "; the id is the first word of a line");
    }
}
