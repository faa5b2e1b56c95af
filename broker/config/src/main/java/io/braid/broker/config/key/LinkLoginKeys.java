package io.braid.broker.config.key;

import static io.braid.broker.config.value.ConfigKey.key;

import io.braid.broker.config.value.ConfigKey;
import io.braid.broker.config.value.ConfigType;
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
                    + " brokers. Without a key, a standalone node generates one, and a cluster rejects a link with a password or private key.");

    public static final ConfigKey<String> SECRET_FILE = key(
            "mirror.secret.key.file",
            ConfigType.text(),
            "A file with the value of mirror.secret.key, which applies if that key is empty. `braid secure` generates one.");

    private LinkLoginKeys() {}
}
