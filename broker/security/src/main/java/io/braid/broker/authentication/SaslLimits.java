package io.braid.broker.authentication;

import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jose4j.base64url.Base64Url;

/**
 * Checks SASL messages before libraries parse them. Kafka's regular expressions recurse once per character of a name and
 * once per extension, and jose4j recurses once per level of JSON when it formats an error. Stateless.
 */
public final class SaslLimits {
    /** The maximum length of a user name in UTF-8, for every mechanism. */
    public static final int MAX_USER_BYTES = 512;

    /** The maximum size of a SCRAM message. The node keeps the first message until the client sends the second. */
    public static final int MAX_SCRAM_BYTES = 4096;

    /** The maximum number of extensions in a SCRAM or OAUTHBEARER message. */
    public static final int MAX_EXTENSIONS = 64;

    /** The maximum JSON nesting depth in the header and the claims of a token. */
    public static final int MAX_TOKEN_DEPTH = 32;

    /** The maximum salt length of a new SCRAM credential. */
    public static final int MAX_SALT_BYTES = 1024;

    /**
     * The maximum iteration count of a new SCRAM credential, as in Kafka. Checking a PLAIN or HTTP password runs all
     * iterations on the broker.
     */
    public static final int MAX_ITERATIONS = 16_384;

    /** The fields that are not extensions: channel binding flag, authorization id, user name and nonce. */
    private static final int SCRAM_FIELDS = 4;

    /** The fields that are not extensions: the header, the token and two empty strings around the last separator. */
    private static final int OAUTH_FIELDS = 4;

    private SaslLimits() {}

    /**
     * Checks the structure of a message. The parsers of PLAIN and GSSAPI need no limit other than the message size.
     *
     * @throws ExplainedFailureException if the message exceeds a limit
     */
    static void checkMessage(String mechanism, byte[] message) {
        if (ScramMechanism.isScram(mechanism)) {
            require("the size of the SCRAM message in bytes", message.length, MAX_SCRAM_BYTES);
            String[] fields = new String(message, StandardCharsets.UTF_8).split(",", -1);
            require("the number of SASL extensions", fields.length - SCRAM_FIELDS, MAX_EXTENSIONS);
            for (String field : fields) {
                if (field.startsWith("n=") || field.startsWith("a=")) {
                    checkEscapedUser(field.substring(2));
                }
            }
        } else if (mechanism.equals(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM)) {
            String text = new String(message, StandardCharsets.UTF_8);
            long fields = text.chars().filter(c -> c == '\1').count() + 1;
            require("the number of SASL extensions", fields - OAUTH_FIELDS, MAX_EXTENSIONS);
            if (text.startsWith("n,a=")) {
                int end = text.indexOf(',', 2);
                checkEscapedUser(text.substring(4, end < 0 ? text.length() : end));
            }
        }
    }

    private static void checkEscapedUser(String name) {
        checkUser(name.replace("=2C", ",").replace("=3D", "="));
    }

    /**
     * Checks the length of a user name.
     *
     * @throws ExplainedFailureException if the name is too long
     */
    static void checkUser(String name) {
        require("the length of the user name in bytes", name.getBytes(StandardCharsets.UTF_8).length, MAX_USER_BYTES);
    }

    /**
     * Checks the structure of a token.
     *
     * @throws ExplainedFailureException unless the token has three parts, of which two are JSON of limited depth
     */
    static void checkToken(String token) {
        String[] parts = token.split("\\.", 4);
        if (parts.length != 3) {
            throw new ExplainedFailureException("the token is not a signed JWT with three parts");
        }
        checkJson(Base64Url.decodeToUtf8String(parts[0]));
        checkJson(Base64Url.decodeToUtf8String(parts[1]));
    }

    private static void checkJson(String json) {
        if (!json.stripLeading().startsWith("{")) { // The part could be a nested token, whose depth would go unchecked.
            throw new ExplainedFailureException("the header and the claims of a token must be JSON objects");
        }
        int depth = 0;
        int deepest = 0;
        boolean inString = false;
        boolean escaped = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (escaped) {
                escaped = false;
            } else if (c == '"') {
                inString = !inString;
            } else if (inString) {
                escaped = c == '\\';
            } else if (c == '{' || c == '[') {
                deepest = Math.max(deepest, ++depth);
            } else if (c == '}' || c == ']') {
                depth--;
            }
        }
        require("the JSON nesting depth of the token", deepest, MAX_TOKEN_DEPTH);
    }

    /**
     * Checks a value against a limit.
     *
     * @throws ExplainedFailureException if the value exceeds the limit
     */
    static void require(String description, long value, int limit) {
        if (value > limit) {
            throw new ExplainedFailureException(description + " is " + value + ", which exceeds the limit of " + limit);
        }
    }
}
