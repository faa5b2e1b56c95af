package io.braid.broker.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenVerifierTest {
    private static final String SECRET = "0123456789abcdef".repeat(2);
    private static final String HEADER = "{'alg':'HS256','kid':'app'}";
    private static final String CLAIMS = "{'topics':['a'],'keys':['k'],'operations':['read'],'exp':2000}";

    /** Signed by PyJWT 2.6.0. */
    private static final String FROM_PYTHON =
            "eyJhbGciOiJIUzI1NiIsImtpZCI6ImFwcCIsInR5cCI6IkpXVCJ9.eyJ0b3BpY3MiOlsiYSJdLCJrZXlzIjpbIlx1MDBmYyJdLCJvcGVyYXRpb25zIjpbInJlYWQiXSwiZXhwIjoyMDAwLjV9.dpHq7ZviVu_xzBhsTdS1VpVddMk5MyJrjn7jFDMWZx4";

    private long nowMs = 1_000_000;
    private final TokenVerifier verifier = new TokenVerifier(() -> nowMs, user -> () -> true, Optional.empty());

    @BeforeEach
    void addKey() {
        verifier.use(List.of(new IssuerKey("app", SECRET, "ann")));
    }

    private ApplicationToken verify(String token) {
        return verifier.verify(token).join();
    }

    private static String sign(String header, String claims) throws GeneralSecurityException {
        Base64.Encoder base64 = Base64.getUrlEncoder().withoutPadding();
        String signed = Stream.of(header, claims)
                .map(json -> base64.encodeToString(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8)))
                .collect(Collectors.joining("."));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA256"));
        return signed + "." + base64.encodeToString(mac.doFinal(signed.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void tokenOfAnotherLibraryIsCachedUntilItExpires() {
        ApplicationToken token = verify(FROM_PYTHON);
        assertThat(token.scope().orElseThrow().keys()).containsExactly("ü");
        assertThat(verify(FROM_PYTHON)).isSameAs(token);

        nowMs = 2_000_500;

        assertThatThrownBy(() -> verify(FROM_PYTHON)).hasMessageContaining("expired");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
    HS256 | none | sign it with HS256
    HS256 | RS256 | sign it with HS256
    'app' | 7 | names no key
    'app' | 'other' | unknown or was revoked
    'app' | 'app','crit':['x'] | critical
    'keys' | 'key' | unknown claim key
    'keys' | 'topics' | repeated names
    ['k'] | [] | keys must be an array
    ['k'] | null | keys must be an array
    ['k'] | ['\\ud83d'] | unpaired surrogate
    ['k'] | [1] | keys must be an array
    'topics':['a'] | 'prefix':'' | invalid topic name
    'keys':['k'] | 'keyPrefix':'' | keyPrefix is empty
    'keys':['k'] | 'keyPrefix':['k'] | keyPrefix must be a string
    'keys':['k'] | 'keyPrefix':'\\ud83d' | keyPrefix has an unpaired surrogate
    'read' | 'all' | unknown operation all
    'exp' | 'iat' | exp must be a number
    2000 | 1800000000000 | exp must be a number of seconds
    2000 | 2000,'nbf':1100 | not valid yet
    """)
    void mistakeIsExplained(String valid, String invalid, String message) throws Exception {
        String token = sign(HEADER.replace(valid, invalid), CLAIMS.replace(valid, invalid));
        assertThatThrownBy(() -> verify(token))
                .isInstanceOf(InvalidTokenException.class)
                .hasMessageContaining(message);
    }

    @Test
    void fuzzedTokensAreRejectedOrKeepTheirMeaning() throws Exception {
        ApplicationToken original = verify(FROM_PYTHON);
        Random random = new Random(1);
        for (int i = 0; i < 3000; i++) {
            tryVerify(mutate(FROM_PYTHON, random))
                    .ifPresent(token -> assertThat(token.holder()).isEqualTo(original.holder()));
            tryVerify(sign(mutate(HEADER, random), CLAIMS))
                    .ifPresent(token ->
                            assertThat(token.scope().orElseThrow().keys()).containsExactly("k"));
            tryVerify(sign(HEADER, mutate(CLAIMS, random)))
                    .ifPresent(token ->
                            assertThat(token.scope().orElseThrow().keys()).isNotEmpty());
        }
        for (int length = FROM_PYTHON.lastIndexOf('.'); length < FROM_PYTHON.length(); length++) {
            assertThat(tryVerify(FROM_PYTHON.substring(0, length))).isEmpty();
        }
    }

    private Optional<ApplicationToken> tryVerify(String token) {
        try {
            return Optional.of(verify(token));
        } catch (InvalidTokenException e) {
            assertThat(e.getMessage()).startsWith("the token").doesNotContain("eyJ");
            return Optional.empty();
        }
    }

    private static String mutate(String text, Random random) {
        List<String> pieces = List.of(
                "",
                ".",
                "'",
                "null",
                "{}",
                "\\u",
                "e999",
                "9".repeat(400),
                "[".repeat(2000),
                "{'a':".repeat(500),
                Character.toString(random.nextInt(256)),
                Character.toString(random.nextInt('A', 'z')));
        StringBuilder changed = new StringBuilder(text);
        for (int edits = random.nextInt(1, 3); edits > 0; edits--) {
            int at = random.nextInt(changed.length());
            changed.replace(at, at + random.nextInt(4), pieces.get(random.nextInt(pieces.size())));
        }
        return changed.toString();
    }

    @Test
    void fileChangesApplyOnceTheyAreStable(@TempDir Path directory) throws IOException {
        String text = "\uFEFF# keys\r\n\r\napp\t" + SECRET + " CN=Ann Lee # chat\r\n";
        Path file = Files.writeString(directory.resolve("keys"), text);
        IssuerKeyFile keys = new IssuerKeyFile(file, verifier);
        var issuer = verify(FROM_PYTHON).issuer();
        assertThat(issuer.principal().name()).isEqualTo("CN=Ann Lee");

        Files.delete(file);
        keys.reload();
        assertThat(issuer.valid().getAsBoolean()).isTrue();
        keys.reload();
        assertThat(issuer.valid().getAsBoolean()).isFalse();

        Files.writeString(file, text + "second hunter2\n");
        assertThatThrownBy(() -> new IssuerKeyFile(file, verifier))
                .hasMessageContainingAll("stream.token.keys.file", "line 4")
                .hasMessageNotContaining("hunter2");
    }
}
