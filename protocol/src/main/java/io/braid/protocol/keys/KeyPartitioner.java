package io.braid.protocol.keys;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import java.util.zip.CRC32;

/**
 * The values of {@code key.partitioner}: the functions with which stock clients map a key to a partition. The ordinals are
 * part of the wire format.
 */
public enum KeyPartitioner {
    /** A key may be in any partition. */
    NONE(""),
    /** The default of the Java client, franz-go, KafkaJS and kafka-python. */
    MURMUR2("set partitioner=murmur2_random in librdkafka clients such as confluent-kafka, or keep the default"
            + " partitioner of Java, franz-go and KafkaJS"),
    /** The default of librdkafka, except that librdkafka's default spreads empty keys at random. */
    CRC32("set partitioner=consistent_random in librdkafka clients such as confluent-kafka (consistent if keys can be"
            + " empty), or use a partitioner that takes the key's CRC-32 modulo the partition count"),
    /** The default of Sarama. */
    FNV1A("set partitioner=fnv1a_random in librdkafka clients such as confluent-kafka, keep the default partitioner of"
            + " Sarama, or use a partitioner that is compatible with it");

    public static final String CONFIG = "key.partitioner";

    private static final KeyPartitioner[] ALL = values();
    private static final int MURMUR_SEED = 0x9747B28C;
    private static final int MURMUR_FACTOR = 0x5BD1E995;
    private static final int FNV_BASIS = 0x811C9DC5;
    private static final int FNV_PRIME = 0x01000193;

    private final String clientSetting;
    private final String value = name().toLowerCase(Locale.ROOT);

    KeyPartitioner(String clientSetting) {
        this.clientSetting = clientSetting;
    }

    /** Returns the partitioner for a valid config value, or {@link #NONE} for null. */
    public static KeyPartitioner named(String value) {
        if (value != null) {
            for (KeyPartitioner each : ALL) {
                if (each.value.equals(value.trim())) {
                    return each;
                }
            }
        }
        return NONE;
    }

    /** Returns the partitioner with this {@link #id}, or {@link #NONE} if this release does not know it. */
    public static KeyPartitioner withId(int id) {
        return id >= 0 && id < ALL.length ? ALL[id] : NONE;
    }

    @SuppressWarnings("EnumOrdinal")
    public int id() {
        return ordinal();
    }

    /** Returns the config value. */
    public String value() {
        return value;
    }

    /** Returns an instruction that makes a client use this partitioner. */
    public String clientSetting() {
        return clientSetting;
    }

    int partition(ByteBuffer in, int at, int length, int partitionCount) {
        return switch (this) {
            case NONE -> throw new IllegalStateException("keys have no home without " + CONFIG);
            case MURMUR2 -> (murmur2(in, at, length) & Integer.MAX_VALUE) % partitionCount;
            case CRC32 -> (int) (crc32(in.slice(at, length)) % partitionCount);
            case FNV1A -> Math.abs(fnv1a(in, at, length) % partitionCount);
        };
    }

    /** Returns Kafka's hash of a key. Unlike Kafka's own method, it needs no copy of the key. */
    public static int murmur2(ByteBuffer in, int at, int length) {
        int hash = MURMUR_SEED ^ length;
        int tail = at + (length & ~3);
        for (int i = at; i < tail; i += Integer.BYTES) {
            int word = in.order() == ByteOrder.BIG_ENDIAN ? Integer.reverseBytes(in.getInt(i)) : in.getInt(i);
            word *= MURMUR_FACTOR;
            hash = (hash * MURMUR_FACTOR) ^ ((word ^ (word >>> 24)) * MURMUR_FACTOR);
        }
        for (int i = 0; i < (length & 3); i++) {
            hash ^= (in.get(tail + i) & 0xff) << (Byte.SIZE * i);
        }
        hash = (length & 3) == 0 ? hash : hash * MURMUR_FACTOR;
        hash = (hash ^ (hash >>> 13)) * MURMUR_FACTOR;
        return hash ^ (hash >>> 15);
    }

    private static long crc32(ByteBuffer key) {
        CRC32 crc = new CRC32();
        crc.update(key);
        return crc.getValue();
    }

    private static int fnv1a(ByteBuffer in, int at, int length) {
        int hash = FNV_BASIS;
        for (int i = at; i < at + length; i++) {
            hash = (hash ^ (in.get(i) & 0xff)) * FNV_PRIME;
        }
        return hash;
    }
}
