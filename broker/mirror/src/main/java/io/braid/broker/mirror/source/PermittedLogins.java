package io.braid.broker.mirror.source;

import io.braid.broker.config.key.LinkLoginKeys;
import io.braid.broker.config.value.TextFile;
import io.braid.image.link.MirrorSource;
import io.braid.image.link.SecretSettings;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.CommonClientConfigs;

/**
 * Decides whether a link may use SASL settings that open files or load classes, as Kerberos and login plugins do. Such a login
 * acts with the node's identity, so the request that creates a link cannot permit it. Thread-safe.
 */
@FunctionalInterface
public interface PermittedLogins {
    PermittedLogins NONE = (servers, sasl) -> false;

    /** For a command, whose user has chosen the settings. The brokers check them again. */
    PermittedLogins OF_USER = (servers, sasl) -> SourceLogin.needsPermission(sasl);

    /** Returns whether a link may connect to these addresses with exactly this protocol and these {@code sasl.*} settings. */
    boolean permits(List<InetSocketAddress> servers, Map<String, String> sasl);

    /** Returns the settings of a stored link, or throws like {@link SourceSettings#of}. */
    default SourceSettings settingsOf(MirrorSource source) {
        return SourceSettings.of(source.bootstrapServers(), reveal(source), this);
    }

    /** Returns the settings in the form that the metadata stores, or throws an {@link IllegalArgumentException} that names the fix. */
    default SecretSettings toStored(SourceSettings settings) {
        return SecretSettings.of(settings.accepted());
    }

    /** Reverses {@link #toStored}, or throws an {@link IllegalArgumentException} that names the fix. */
    default Map<String, String> reveal(MirrorSource source) {
        return source.settings().reveal();
    }

    /**
     * Permits exactly the logins in files of client properties, each only for the addresses in its file. Reads the files now.
     *
     * @throws IOException with a one-line message if a file is unreadable or incomplete
     */
    static PermittedLogins inFiles(List<String> files) throws IOException {
        List<PermittedLogins> all = new ArrayList<>();
        for (String file : files) {
            try {
                all.add(inFile(Path.of(file)));
            } catch (IOException | IllegalArgumentException e) {
                throw new IOException(LinkLoginKeys.FILES.name() + "=" + file + ": " + e.getMessage(), e);
            }
        }
        return (servers, sasl) -> all.stream().anyMatch(one -> one.permits(servers, sasl));
    }

    private static PermittedLogins inFile(Path file) throws IOException {
        Properties lines = new Properties();
        lines.load(new StringReader(TextFile.read(file)));
        Map<String, String> login = SourceLogin.saslSettings(
                lines.stringPropertyNames().stream().collect(Collectors.toMap(key -> key, lines::getProperty)));
        String addresses = lines.getProperty(CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG);
        if (addresses == null || !login.containsKey(CommonClientConfigs.SECURITY_PROTOCOL_CONFIG)) {
            throw new IOException(
                    "the file needs the source's bootstrap.servers, security.protocol and sasl.* settings");
        }
        List<InetSocketAddress> permitted = SourceSettings.addresses(addresses);
        return (servers, sasl) -> permitted.containsAll(servers) && login.equals(sasl);
    }
}
