package io.braid.perf.measure;

import io.braid.client.ClientConfig;
import io.braid.client.network.ClientSecurity;
import io.braid.client.network.TokenSources;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/**
 * The contents of a Kafka client properties file, mainly {@code security.protocol}, {@code ssl.*} and {@code sasl.*}.
 * Braid's clients use only these keys; kafka-clients receives all of them. Immutable.
 */
public final class ClientProperties {
    /** No properties, which means PLAINTEXT. */
    public static final ClientProperties NONE = new ClientProperties("", Map.of(), ClientSecurity.NONE);

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final String file;
    private final Map<String, String> properties;
    private final ClientSecurity security;

    private ClientProperties(String file, Map<String, String> properties, ClientSecurity security) {
        this.file = file;
        this.properties = Map.copyOf(properties);
        this.security = security;
    }

    /**
     * Reads a properties file and the files that it references.
     *
     * @param file the path of a UTF-8 file, or an empty string for no properties
     * @throws IllegalArgumentException with a one-line message if a file is unreadable or invalid
     */
    static ClientProperties read(String file) {
        if (file.isEmpty()) {
            return NONE;
        }
        Map<String, String> read = new HashMap<>();
        try {
            String text = Files.readString(Path.of(file));
            Properties lines = new Properties();
            lines.load(new StringReader(text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text));
            lines.stringPropertyNames()
                    .forEach(key -> read.put(key, lines.getProperty(key).strip()));
            TokenSources.allow(read);
            return new ClientProperties(file, read, ClientSecurity.of(read));
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + reason(e), e);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
        }
    }

    private static String reason(IOException e) {
        if (e instanceof NoSuchFileException) {
            return "no such file";
        }
        if (e instanceof CharacterCodingException) {
            return "the file is not valid UTF-8";
        }
        return e instanceof AccessDeniedException ? "permission denied" : e.toString();
    }

    /** Returns the path of the file, or an empty string if there is none. */
    public String file() {
        return file;
    }

    boolean plain() {
        return security == ClientSecurity.NONE;
    }

    Map<String, String> forKafka() {
        return properties;
    }

    void applyTo(ClientConfig.Builder client) {
        security.applyTo(client);
    }
}
