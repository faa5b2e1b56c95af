package io.braid.cli.tokens;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.braid.broker.token.ApplicationToken;
import io.braid.broker.token.IssuerKeyFile;
import io.braid.broker.token.TokenScope;
import io.braid.broker.token.TokenVerifier;
import io.braid.cli.CommandLineRun;
import io.braid.cli.console.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokensCommandTest {
    @TempDir
    Path directory;

    private CommandLineRun run(String line) {
        return CommandLineRun.of(Stream.concat(
                        Stream.of(("tokens " + line).split(" ")), Stream.of("--file=" + directory.resolve("keys")))
                .toArray(String[]::new));
    }

    @Test
    void tokenIsValidUntilItsKeyIsRemoved() throws IOException {
        String secret = run("add-key first").out().strip();
        run("add-key chat --issuer User:ann");
        String encoded = run("create chat --prefix chat. --key a,ü --key-prefix ann: --operation write --expires-in 2d")
                .out()
                .strip();
        TokenVerifier verifier =
                new TokenVerifier(() -> System.currentTimeMillis() + 86_400_000, user -> () -> true, Optional.empty());
        new IssuerKeyFile(directory.resolve("keys"), verifier).reload();

        ApplicationToken token = verifier.verify(encoded).join();

        assertThat(token.issuer().principal()).hasToString("User:ann");
        assertThat(token.scope())
                .contains(new TokenScope(
                        Set.of(TokenScope.Operation.WRITE),
                        List.of(),
                        Optional.of("chat."),
                        List.of("a,ü"),
                        Optional.of("ann:"),
                        List.of()));
        assertThat(run("remove-key chat").code()).isZero();
        assertThat(directory.resolve("keys")).hasContent("first " + secret + " ANONYMOUS");
    }

    @Test
    void onlyTheCommentsOfAKeyFileMayHaveAnotherEncoding() throws IOException {
        Path file = Files.writeString(directory.resolve("keys"), "# Schlüssel\n", ISO_8859_1);

        assertThat(run("add-key chat").code()).isZero();
        assertThat(run("create chat --topic a").code()).isZero();
        assertThat(run("remove-key chat").code()).isZero();
        assertThat(Files.readString(file, ISO_8859_1)).isEqualTo("# Schlüssel\n");

        Files.writeString(file, "chat " + "s".repeat(32) + " jörg", ISO_8859_1);
        assertThat(run("create chat --topic a").err()).contains("line 1", "UTF-8");
    }

    @Test
    void mistakesAreExplained() {
        run("add-key chat");
        assertThat(run("add-key chat").err()).contains("already has the key chat");
        assertThat(run("remove-key other").err()).contains("has no key other");
        assertThat(run("create chat").err()).contains("topics or a prefix");
        assertThat(run("create chat --topic chat/42").err()).contains("chat.42");
        assertThat(run("create chat --topic a --operation alter").code()).isEqualTo(ExitCode.USAGE);
    }
}
