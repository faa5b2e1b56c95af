package io.braid.broker.authentication;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One credential in a file of {@link InitialUsers}. Errors and warnings never contain its options, which are secret. */
record InitialCredential(String user, ScramMechanism mechanism, ScramCredential credential) {
    private static final Logger log = LoggerFactory.getLogger(InitialCredential.class);
    private static final String ITERATIONS = "4096";
    private static final Pattern START = Pattern.compile("\\s*+,?+\\s*+(SCRAM-SHA-(?:256|512))=\\[");
    private static final String NAME = "(?:name|password|iterations|salt|saltedpassword|stored_key|server_key)";

    /** A comma ends a value only before another option, so passwords can contain commas. */
    private static final String NEXT = ",\\s*+" + NAME + "=";

    private static final Pattern OPTION = Pattern.compile(",?\\s*+(?<name>" + NAME + ")=(?:\"(?<quoted>.*?)\"(?=" + NEXT
            + "|][\\s,]*+(?:SCRAM-|$))|(?<plain>[^]]*?)(?=" + NEXT + "|]))");

    /** Matches single quotes, an unclosed quote or a misspelled option. */
    private static final Pattern SUSPICIOUS = Pattern.compile("^['\"]|,\\s*+\\w++=");

    /** Parses a line of the form {@code USER=MECHANISM=[...],...}, or {@code MECHANISM=[name=USER,...]} as in Kafka's {@code --add-scram}. */
    static List<InitialCredential> parse(String key, String value) throws IOException {
        boolean startsWithUser = !(key.startsWith("SCRAM-") && value.startsWith("["));
        String text = startsWithUser ? value : key + "=" + value;
        List<InitialCredential> credentials = new ArrayList<>();
        Matcher start = START.matcher(text);
        int at = 0;
        do {
            if (!start.region(at, text.length()).lookingAt()) {
                throw new IOException("the line for " + key + " must have the form " + (startsWithUser ? key : "USER")
                        + "=SCRAM-SHA-256=[password=...]");
            }
            ScramMechanism mechanism = ScramMechanism.forMechanismName(start.group(1));
            Map<String, String> options = new HashMap<>();
            try {
                at = readOptions(key, text, start.end(), options);
                String user = options.getOrDefault("name", startsWithUser ? key : "");
                if (user.isEmpty() || (startsWithUser && !user.equals(key))) {
                    throw new IOException("the line for " + key + " must name exactly one user");
                }
                credentials.add(new InitialCredential(user, mechanism, hash(mechanism, options)));
            } catch (GeneralSecurityException | IllegalArgumentException e) {
                throw new IOException("the credential of " + key
                        + " must be [password=...] or [iterations=N,password=...] with N from "
                        + mechanism.minIterations() + " to " + mechanism.maxIterations());
            }
        } while (at < text.length());
        return credentials;
    }

    /** Returns the position after the closing bracket. */
    private static int readOptions(String key, String text, int from, Map<String, String> options) {
        Matcher option = OPTION.matcher(text);
        int at = from;
        do {
            require(option.region(at, text.length()).lookingAt());
            String plain = option.group("plain");
            String value = plain == null ? option.group("quoted") : plain;
            require(!value.isEmpty() && options.put(option.group("name"), value) == null);
            if (plain != null && SUSPICIOUS.matcher(plain).find()) {
                log.warn(
                        "event=initial_user_ambiguous user={} a value includes a quote or an unknown option; if that is intended, enclose it in double quotes",
                        key);
            }
            at = option.end();
        } while (text.charAt(at) != ']');
        return at + 1;
    }

    private static ScramCredential hash(ScramMechanism mechanism, Map<String, String> options)
            throws GeneralSecurityException {
        int iterations =
                Integer.parseInt(options.getOrDefault("iterations", ITERATIONS).strip());
        // Checked first, because the hashing time grows with the count.
        require(iterations >= mechanism.minIterations() && iterations <= mechanism.maxIterations());
        ScramFormatter formatter = new ScramFormatter(mechanism);
        if (options.containsKey("password")) {
            return formatter.generateCredential(options.get("password"), iterations);
        }
        byte[] salt = base64(options, "salt");
        if (options.containsKey("saltedpassword")) {
            return formatter.generateCredential(salt, base64(options, "saltedpassword"), iterations);
        }
        require(options.containsKey("iterations"));
        return new ScramCredential(salt, base64(options, "stored_key"), base64(options, "server_key"), iterations);
    }

    private static byte[] base64(Map<String, String> options, String name) {
        require(options.containsKey(name));
        return Base64.getDecoder().decode(options.get(name));
    }

    private static void require(boolean valid) {
        if (!valid) {
            throw new IllegalArgumentException("invalid option");
        }
    }
}
