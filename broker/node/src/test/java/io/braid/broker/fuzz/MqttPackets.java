package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.StringJoiner;

/** Generates the MQTT packets of one connection. Their fields may be odd, but their lengths are right. */
final class MqttPackets {
    static final String SHARE_NAME = "workers";

    private final Choices choices;
    private final boolean version5;

    MqttPackets(Choices choices) {
        this.choices = choices;
        this.version5 = !choices.oneIn(3);
    }

    boolean isVersion5() {
        return version5;
    }

    byte[] connect(String user, String password) {
        boolean will = choices.oneIn(2);
        int flags = 0xC0 | choices.pick(0, 2) | (will ? 4 | choices.below(3) << 3 | choices.pick(0, 32) : 0);
        Fields fields = new Fields()
                .string(choices.string("MQTT"))
                .number(version5 ? 5 : 4, 1)
                .number(flags, 1)
                .number(choices.pick(0, 60), 2)
                .properties(0x11, 0x21, 0x22, 0x27, 0x17, 0x26)
                .string(choices.string("device" + choices.below(4)));
        if (will) {
            fields.properties(0x18, 0x01, 0x02, 0x03, 0x08, 0x09, 0x26)
                    .string(name(false))
                    .string(choices.string("gone"));
        }
        return fields.string(user).string(password).packet(0x10);
    }

    byte[] next() {
        Fields fields = new Fields();
        int packetId = choices.between(1, 4);
        int qos = choices.below(3);
        return switch (choices.below(12)) {
            case 0, 1, 2 -> {
                fields.number(packetId, 2).properties(0x0B, 0x26);
                for (int left = choices.odd() ? choices.size(2000) : 1; left > 0; left--) {
                    fields.string(filter()).number(version5 ? choices.pick(0, 4, 8, 16, 32) | qos : qos, 1);
                }
                yield fields.packet(0x82);
            }
            case 3 ->
                fields.number(packetId, 2).properties(0x26).string(filter()).packet(0xA2);
            case 4, 5 -> {
                fields.number(packetId, 2);
                if (version5 && choices.oneIn(3)) {
                    fields.number(choices.pick(0, 0x80), 1).properties(0x1F, 0x26);
                }
                yield fields.packet(choices.pick(0x40, 0x50, 0x62, 0x70));
            }
            default -> {
                fields.string(name(false));
                if (qos > 0) {
                    fields.number(packetId, 2);
                }
                fields.properties(0x01, 0x02, 0x03, 0x08, 0x09, 0x23, 0x26);
                fields.out.writeBytes(choices.oneIn(5) ? new byte[0] : OddStrings.encode(choices.string("21.5")));
                yield fields.packet(0x30 | qos << 1 | choices.pick(0, 0, 1, qos == 0 ? 0 : 8));
            }
        };
    }

    byte[] disconnect() {
        Fields fields = new Fields();
        return (version5 ? fields.number(choices.pick(0, 4), 1).properties(0x11, 0x1F) : fields).packet(0xE0);
    }

    private String filter() {
        return choices.oneIn(10) ? "$share/" + choices.string(SHARE_NAME) + "/a/#" : name(true);
    }

    private String name(boolean wildcards) {
        StringJoiner name = new StringJoiner("/");
        for (int left = choices.odd() ? choices.size(300) : choices.between(1, 3); left > 0; left--) {
            name.add(wildcards && choices.oneIn(3) ? (left == 1 ? "#" : "+") : choices.pick("a", "a", "b", "é"));
        }
        return choices.string(name.toString());
    }

    private final class Fields {
        private final ByteArrayOutputStream out = new ByteArrayOutputStream();

        Fields number(int plausible, int bytes) {
            return exactly(choices.number(plausible, Byte.SIZE * bytes + 1), bytes);
        }

        private Fields exactly(long value, int bytes) {
            for (int shift = Byte.SIZE * (bytes - 1); shift >= 0; shift -= Byte.SIZE) {
                out.write((int) (value >> shift));
            }
            return this;
        }

        private Fields varint(long value) {
            for (; value > 127; value >>= 7) {
                out.write((int) value | 128);
            }
            out.write((int) value);
            return this;
        }

        Fields string(String text) {
            byte[] bytes = choices.odd() ? OddStrings.encode(text) : text.getBytes(UTF_8);
            bytes = Arrays.copyOf(bytes, Math.min(bytes.length, 65_535));
            exactly(bytes.length, 2).out.writeBytes(bytes);
            return this;
        }

        /** Adds some of the properties with these ids, or others, if the protocol version has any. */
        Fields properties(int... allowed) {
            if (version5) {
                Fields properties = new Fields();
                for (int id : allowed) {
                    for (int left = choices.odd() ? choices.size(1500) : choices.below(2); left > 0; left--) {
                        properties.property(left == 1 && choices.odd() ? choices.below(0x2B) : id);
                    }
                }
                varint(properties.out.size()).out.writeBytes(properties.out.toByteArray());
            }
            return this;
        }

        private void property(int id) {
            out.write(id);
            switch (id) {
                case 0x01, 0x17, 0x19 -> number(choices.below(2), 1);
                case 0x21, 0x22, 0x23 -> number(choices.between(1, 3), 2);
                case 0x02, 0x11, 0x18 -> number(choices.pick(1, 60), 4);
                case 0x27 -> number(choices.pick(100, 100_000), 4);
                case 0x0B -> varint(choices.number(7, 29) & 0xFFF_FFFF);
                case 0x26 -> string(choices.pick("unit", "mqtt.qos", "")).string("1");
                default -> string(out.size() > 100_000 ? "" : choices.string("a/b"));
            }
        }

        byte[] packet(int firstByte) {
            Fields packet = new Fields().number(firstByte, 1).varint(out.size());
            packet.out.writeBytes(out.toByteArray());
            return packet.out.toByteArray();
        }
    }
}
