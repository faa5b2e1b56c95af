package io.braid.broker.config;

import static io.braid.broker.config.ConfigKey.key;

import java.util.List;

/** The node keys for the credentials with which mirror links authenticate at their sources. */
public final class LinkLoginKeys {
    public static final ConfigKey<List<String>> FILES = key(
            "mirror.login.files",
            ConfigType.setOf("a list of files", text -> text),
            "Files of client properties whose logins links may use, such as Kerberos or a plugin. A link needs the same"
                    + " protocol and sasl.* settings as one file, and addresses from that file's bootstrap.servers.");

    public static final ConfigKey<String> SECRET = key(
            "mirror.secret.key",
            ConfigType.secret(),
            "A long random string with which brokers encrypt the credentials of mirror links. It must be the same on all"
                    + " brokers. If it is empty, the metadata and restore points contain the credentials in plaintext.");

    private LinkLoginKeys() {}
}
