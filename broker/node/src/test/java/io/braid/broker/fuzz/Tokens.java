package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.broker.token.IssuerKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Generates OAuth tokens and stream tokens. Most have a valid signature, so that the node goes on to read their claims. */
final class Tokens {
    private static final KeyPair KEY = createKey();

    private static final String STREAM_SECRET = "0123456789abcdef".repeat(2);

    private Tokens() {}

    private static KeyPair createKey() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2048);
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Writes the keys to files in the directory, and returns the settings that make a node trust them. */
    static String nodeSettings(Path directory) throws IOException {
        RSAPublicKey key = (RSAPublicKey) KEY.getPublic();
        Path file = Files.writeString(
                directory.resolve("jwks.json"),
                "{\"keys\":[{\"kty\":\"RSA\",\"kid\":\"signer\",\"n\":\""
                        + base64(key.getModulus().toByteArray()) + "\",\"e\":\""
                        + base64(key.getPublicExponent().toByteArray()) + "\"}]}");
        Path streamKeys =
                Files.writeString(directory.resolve("stream.keys"), "app " + STREAM_SECRET + " " + User.WEB.login());
        return "stream.token.keys.file=" + streamKeys + "\nsasl.oauthbearer.jwks.endpoint.url=" + file.toUri()
                + "\nsasl.oauthbearer.expected.audience=braid\nsasl.oauthbearer.expected.issuer=fuzzer\n";
    }

    static String next(Choices choices) throws GeneralSecurityException {
        JsonValues json = new JsonValues(choices);
        long now = Instant.now().getEpochSecond();
        String header = json.object(List.of("alg", json.string("RS256"), "kid", json.string("signer")));
        String claims = json.object(List.of(
                "iss", json.string("fuzzer"),
                "aud", json.string("braid"),
                "sub", json.string(User.GUEST.login()),
                "scope", json.string("a b"),
                "iat", json.number(now),
                "nbf", json.number(now - 60),
                "exp", json.number(now + 600)));
        String signed = base64(OddStrings.encode(header)) + "." + base64(OddStrings.encode(claims));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(KEY.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + choices.string(base64(signature.sign()));
    }

    static String forStreams(Choices choices) throws GeneralSecurityException {
        JsonValues json = new JsonValues(choices);
        String header = json.object(List.of("alg", json.string("HS256"), "kid", json.string("app")));
        String claims = json.object(List.of(
                "operations",
                "[\"read\",\"write\",\"delete\"," + json.string("create") + "]",
                "prefix",
                json.string(User.PREFIX),
                choices.oneIn(8) ? "keys" : choices.pick("topics", "groups"),
                json.array(json.string(User.PREFIX + "group0")),
                "sub",
                json.string("holder" + choices.below(100)),
                "exp",
                json.number(Instant.now().getEpochSecond() + 600)));
        String signed = base64(OddStrings.encode(header)) + "." + base64(OddStrings.encode(claims));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(STREAM_SECRET.getBytes(UTF_8), mac.getAlgorithm()));
        return signed + "." + choices.string(base64(mac.doFinal(signed.getBytes(UTF_8))));
    }

    /** Returns a valid token for all fuzzed topics. */
    static String forMqtt() {
        return new IssuerKey("app", STREAM_SECRET, User.WEB.login())
                .sign(Map.of(
                        "operations",
                        List.of("read", "write"),
                        "prefix",
                        User.PREFIX,
                        "groups",
                        List.of(MqttPackets.SHARE_NAME),
                        "exp",
                        Instant.now().getEpochSecond() + 600));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
