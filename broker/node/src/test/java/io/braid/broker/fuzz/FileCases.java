package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.braid.broker.authentication.InitialUsers;
import io.braid.broker.config.ListenerConfig;
import io.braid.broker.config.NodeConfig;
import io.braid.broker.config.NodeConfigSources;
import io.braid.broker.config.value.ConfigException;
import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.tls.CertificateAuthority;
import io.braid.broker.tls.CertificateFiles;
import io.braid.broker.tls.ClusterTls;
import io.braid.broker.tls.ListenerTls;
import io.braid.protocol.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.opentest4j.AssertionFailedError;

/**
 * Parses generated configuration, PEM and user files in the fuzzer's own process, as a starting node does. A bad file must cause a
 * {@link ConfigException} or an {@link IOException} with a message. No node is started with these files.
 */
final class FileCases {
    private static final Pattern PEM_BODY = Pattern.compile("(?<=-----\n)[^-]+(?=\n-----END)");

    @FunctionalInterface
    private interface Parser {
        void parse() throws IOException, ConfigException;
    }

    private final Path directory;
    private final Findings findings;
    private final Coverage coverage;
    private final Map<String, String> pems = new TreeMap<>();

    FileCases(Path directory, Findings findings, Coverage coverage) throws IOException, GeneralSecurityException {
        this.directory = Files.createDirectories(directory);
        this.findings = findings;
        this.coverage = coverage;
        Instant from = Instant.now().minusSeconds(3600);
        CertificateAuthority authority = CertificateAuthority.create("fuzzer", from, Duration.ofDays(30));
        CertificateAuthority.Identity node = authority.issue("node", List.of("127.0.0.1"), from, Duration.ofDays(30));
        pems.putAll(Map.of(
                "key",
                node.keyPem(),
                "certificate",
                node.certificatePem(),
                "authority",
                authority.identity().certificatePem()));
    }

    void run(Choices choices) throws IOException {
        switch (choices.below(5)) {
            case 0, 1 -> configuration(choices);
            case 2, 3 -> pem(choices);
            default -> users(choices);
        }
    }

    private void configuration(Choices choices) throws IOException {
        StringBuilder text = new StringBuilder();
        for (int left = choices.size(6); left > 0; left--) {
            ConfigKey<?> key = choices.pick(Settings.NODE);
            String name = (choices.oneIn(10) ? "listener.name." + choices.string("plaintext") + "." : "") + key.name();
            String value = Settings.value(choices, key);
            text.append(choices.oneIn(4) ? choices.string(name) : name)
                    .append('=')
                    .append(choices.oneIn(3) ? OddStrings.next(choices, value) : value)
                    .append('\n');
        }
        if (choices.oneIn(4)) { // only the listener name and the port vary, so that no generated host name is resolved
            String address = "127.0.0.1:" + choices.number(9092, Long.SIZE);
            text.append(choices.pick(
                            "listeners=" + choices.string("SSL") + "://",
                            "controller.quorum.voters=" + choices.number(1, Long.SIZE) + "@",
                            "admin.listener="))
                    .append(address);
        }
        Path file = write("node.properties", maybeMutated(choices, text.toString()));
        check("configuration file", () -> new NodeConfigSources().file(file).parse());
    }

    private void users(Choices choices) throws IOException {
        String fields = choices.oneIn(2)
                ? "password=" + choices.string("secret")
                : "salt=" + choices.string("c2FsdA==") + ",saltedpassword=" + choices.string("A".repeat(43) + "=");
        String line = choices.string("alice") + "=" + choices.string("SCRAM-SHA-256") + "=[iterations="
                + choices.string("4096") + "," + fields + "]\n";
        Path file = write("users", maybeMutated(choices, line));
        check("users file", () -> InitialUsers.read(file.toString(), ""));
    }

    private void pem(Choices choices) throws IOException {
        Map<String, String> texts = new TreeMap<>(pems);
        String corrupted = choices.pick("key", "key", "certificate", "authority");
        texts.put(corrupted, corrupt(choices, texts.get(corrupted)));
        Map<String, String> settings = new HashMap<>();
        if (choices.oneIn(2)) {
            for (String part : texts.keySet()) {
                settings.put(
                        "cluster.tls." + part + ".file",
                        write(part, OddStrings.encode(texts.get(part))).toString());
            }
        } else {
            settings.putAll(Map.of(
                    "listeners",
                    "SSL://127.0.0.1:0",
                    "ssl.client.auth",
                    "required",
                    "ssl.key.password",
                    choices.pick("", "secret"),
                    "ssl.keystore.type",
                    choices.oneIn(10) ? choices.pick("PKCS12", "JKS") : "PEM",
                    "ssl.truststore.type",
                    "PEM",
                    "ssl.keystore.location",
                    write("keystore", OddStrings.encode(texts.get("key") + texts.get("certificate")))
                            .toString(),
                    "ssl.truststore.location",
                    write("truststore", OddStrings.encode(texts.get("authority")))
                            .toString()));
            if (choices.oneIn(3)) {
                ConfigKey<?> key = choices.pick(Settings.NODE.stream()
                        .filter(k -> k.name().startsWith("ssl."))
                        .toList());
                settings.put(key.name(), Settings.value(choices, key));
            }
        }
        findings.onInput(() -> corrupted + " " + texts.get(corrupted) + " with " + settings);
        check("PEM files", () -> {
            NodeConfig config = NodeConfig.parse(settings);
            ListenerConfig listener = ListenerConfig.of(
                    config.values(), config.listeners().clients().get(0));
            try (CertificateFiles files = new CertificateFiles(NodeRuntime.SYSTEM, Duration.ofDays(1))) {
                ClusterTls.of(config, files);
                if (listener.hasTls()) {
                    ListenerTls.contexts(listener, files);
                    ListenerTls.names(listener);
                }
            }
        });
    }

    /** Corrupts the label, the text or the DER structure of a PEM block. */
    private static String corrupt(Choices choices, String pem) {
        String labeled = choices.oneIn(3)
                ? pem.replace("PRIVATE KEY", choices.pick("RSA ", "EC ", "ENCRYPTED ", "DSA ") + "PRIVATE KEY")
                : pem;
        return switch (choices.below(6)) {
            case 0 -> labeled;
            case 1 -> new String(Mutations.mutate(choices, labeled.getBytes(ISO_8859_1)), ISO_8859_1);
            case 2 -> OddStrings.next(choices, labeled);
            default ->
                PEM_BODY.matcher(labeled)
                        .replaceFirst(body -> Base64.getEncoder()
                                .encodeToString(Mutations.mutate(
                                        choices, Base64.getMimeDecoder().decode(body.group()))));
        };
    }

    private static byte[] maybeMutated(Choices choices, String text) {
        return choices.oneIn(5) ? Mutations.mutate(choices, OddStrings.encode(text)) : OddStrings.encode(text);
    }

    private Path write(String name, byte[] bytes) throws IOException {
        findings.onInput(() -> "file " + name + ": " + new String(bytes, ISO_8859_1));
        return Files.write(directory.resolve(name), bytes);
    }

    /** Rethrows whatever the parser throws. */
    private static void parseInTime(Parser parser) throws IOException, ConfigException {
        assertTimeoutPreemptively(Duration.ofSeconds(90), parser::parse);
    }

    private void check(String target, Parser parser) {
        boolean accepted = false;
        try {
            parseInTime(parser);
            accepted = true;
        } catch (IOException | ConfigException e) {
            if (e.getMessage() == null || e.getMessage().isBlank()) {
                findings.add(target + " rejected without a message", e);
            }
        } catch (AssertionFailedError e) {
            findings.add(target + " was not parsed in time", e);
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            findings.add(target + " caused an unexpected exception", e);
        }
        coverage.add(target, accepted);
    }
}
