package io.braid.cli.tokens;

import io.braid.broker.token.IssuerKey;
import io.braid.cli.console.CliException;
import io.braid.cli.console.ConsoleCommand;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code braid tokens} command group. */
@Command(
        name = "tokens",
        description = "Sign tokens for stream.listener, and manage their keys.",
        subcommands = {TokensCreateCommand.class, TokensCommand.AddKey.class, TokensCommand.RemoveKey.class})
public final class TokensCommand {
    private TokensCommand() {}

    @Command(name = "add-key", description = "Add a signing key to a file, and print its secret.")
    static final class AddKey extends ConsoleCommand {
        private static final int SECRET_BYTES = 32;

        @Mixin
        private KeyFileOption file = new KeyFileOption();

        @Parameters(paramLabel = "ID", description = "The key id, which tokens name in their header as kid.")
        private String id;

        @Option(
                names = "--issuer",
                paramLabel = "USER",
                description =
                        "The user whose ACLs and quotas apply to the tokens. While it does not exist, brokers reject the tokens, and 'braid health' warns. Default: ANONYMOUS.")
        private String user = "ANONYMOUS";

        @Override
        protected void run() throws IOException {
            byte[] random = new byte[SECRET_BYTES];
            new SecureRandom().nextBytes(random);
            String secret = HexFormat.of().formatHex(random);
            try {
                file.add(new IssuerKey(id, secret, user));
            } catch (IllegalArgumentException e) {
                throw CliException.usage("cannot add the key " + id + ": " + e.getMessage());
            }
            console.line(secret);
        }
    }

    @Command(name = "remove-key", description = "Remove a signing key from a file, which revokes its tokens.")
    static final class RemoveKey extends ConsoleCommand {
        @Mixin
        private KeyFileOption file = new KeyFileOption();

        @Parameters(paramLabel = "ID", description = "The key id.")
        private String id;

        @Override
        protected void run() throws IOException {
            file.remove(id);
            console.line("removed " + id
                    + " from this file; a broker accepts its tokens until its own copy of the file changes");
        }
    }
}
