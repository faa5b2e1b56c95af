package io.braid.broker.operator;

import io.braid.controller.Limits;
import io.braid.image.link.SecretSettings;
import io.braid.protocol.message.ByteReader;
import io.braid.protocol.message.ByteWriter;
import io.braid.protocol.message.MalformedException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes a link's client settings as alternating keys and values. Stateless. */
final class SettingsCodec {
    private SettingsCodec() {}

    static void write(ByteWriter out, SecretSettings settings) {
        out.writeVarint(2 * settings.reveal().size());
        settings.reveal().forEach((key, value) -> {
            out.writeString(key);
            out.writeString(value);
        });
    }

    static SecretSettings read(ByteReader in) {
        List<String> pairs = in.readList(ByteReader::readString);
        if (pairs.size() % 2 != 0 || pairs.size() > 2 * Limits.MAX_CONFIG_KEYS) {
            throw new MalformedException("invalid number of keys and values: " + pairs.size());
        }
        Map<String, String> settings = new HashMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            settings.put(pairs.get(i), pairs.get(i + 1));
        }
        return SecretSettings.of(settings);
    }
}
