package io.braid.image.link;

import io.braid.image.config.Configs;
import java.util.Map;
import java.util.regex.Pattern;

/** The Kafka client settings for a link's source. They include credentials, so {@link #toString} hides them. Immutable. */
public final class SecretSettings {
    public static final SecretSettings NONE = of(Map.of());

    /** Ends the key of each setting whose value is encrypted. */
    public static final String ENCRYPTED = ".encrypted";

    private static final Pattern SECRET_KEY = Pattern.compile("ssl\\.keystore\\.key|.*(password|passphrase|secret)");
    private static final Pattern SECRET_OPTION = Pattern.compile("(?i)(password|secret\\w{0,20}|token)\\s*=");

    private final Configs settings;

    private SecretSettings(Configs settings) {
        this.settings = settings;
    }

    public static SecretSettings of(Map<String, String> settings) {
        return new SecretSettings(Configs.of(settings));
    }

    /** Returns the settings. Never put their values into a response, log line or exception. */
    public Configs reveal() {
        return settings;
    }

    /** Returns whether the settings contain an unencrypted password or private key. A Kerberos login has neither. */
    public boolean hasPlaintextSecret() {
        return settings.keySet().stream().anyMatch(SECRET_KEY.asMatchPredicate())
                || SECRET_OPTION
                        .matcher(settings.getOrDefault("sasl.jaas.config", ""))
                        .find();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SecretSettings that && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return settings.size();
    }

    @Override
    public String toString() {
        return "[hidden]";
    }
}
