package io.braid.cli.erase;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.archive.erasure.KeyFile;
import io.braid.broker.config.value.TextFile;
import io.braid.cli.console.CliException;
import io.braid.controller.ErasureDecisions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name the keys of an erasure; a picocli mixin. */
final class KeyOptions {
    @Option(
            names = {"-k", "--key"},
            paramLabel = "TEXT",
            description = "Erase only this key's records. Repeatable.")
    private List<String> texts = new ArrayList<>();

    @Option(names = "--key-base64", paramLabel = "BASE64", description = "Like --key, for a binary key.")
    private List<String> encoded = new ArrayList<>();

    @Option(
            names = "--keys-file",
            paramLabel = "FILE",
            description = "Erase the keys in a file: one per line, CSV, or a JSON array.")
    private Path file;

    @Option(names = "--column", paramLabel = "HEADER", description = "The file's column that has the keys.")
    private String column;

    @Option(names = "--exact", description = "Use each line of the file unchanged, with its spaces, quotes and commas.")
    private boolean exact;

    @Option(names = "--base64", description = "Decode the file's keys from base64.")
    private boolean base64;

    /** Returns no keys only if no option is given, because the command then erases entire topics. */
    List<byte[]> read() {
        if (file == null && (column != null || exact || base64)) {
            throw CliException.usage("--column, --exact and --base64 require --keys-file");
        }
        List<byte[]> keys = new ArrayList<>();
        for (String text : texts) {
            if (text.isEmpty()) {
                throw CliException.usage("--key is empty; use --keys-file or --key-base64");
            }
            keys.add(text.getBytes(UTF_8));
        }
        encoded.forEach(key -> keys.add(decode(key, "--key-base64")));
        List<String> listed = file == null ? List.of() : readFile();
        for (int i = 0; i < listed.size(); i++) {
            keys.add(
                    base64
                            ? decode(listed.get(i), "key " + (i + 1) + " of " + file)
                            : listed.get(i).getBytes(UTF_8));
        }
        if (keys.size() > ErasureDecisions.MAX_KEYS) {
            throw CliException.usage("an erasure holds at most " + ErasureDecisions.MAX_KEYS + " keys, not "
                    + keys.size() + "; split the file");
        }
        return keys;
    }

    private List<String> readFile() {
        try {
            String text = TextFile.read(file.toString().equals("-") ? Path.of("/dev/stdin") : file);
            List<String> keys = new KeyFile("--column", "--exact").read(text, column == null ? "" : column, exact);
            if (keys.isEmpty()) {
                throw CliException.usage(file + " has no keys, so nothing was erased");
            }
            return keys;
        } catch (IOException e) {
            throw CliException.usage(e.getMessage());
        } catch (IllegalArgumentException e) {
            throw CliException.usage(file + ": " + e.getMessage());
        }
    }

    private static byte[] decode(String key, String origin) {
        try {
            return Base64.getDecoder().decode(key);
        } catch (IllegalArgumentException e) {
            throw CliException.usage(origin + " is not base64: " + e.getMessage());
        }
    }
}
