package io.braid.image;

import java.util.Map;

/** The Kafka client settings for a link's source. They include credentials, so {@link #toString} hides them. Immutable. */
public final class SecretSettings {
    public static final SecretSettings NONE = of(Map.of());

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
