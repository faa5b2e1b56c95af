package io.braid.broker.writer;

import io.braid.protocol.Principal;
import io.braid.protocol.records.CommandId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;

/**
 * Derives a {@link CommandId} from a user's id and content. The content is what the client has sent, so that a new schema or a
 * later clock does not change it. Only hashes are stored, and the digest cannot be checked without the id. Used by one thread at a time.
 */
public final class CommandDigest {
    public static final int MAX_ID_CHARS = 255;

    private final MessageDigest hash = sha256();
    private final long idHash;
    private int records;
    private int recordsWithTime;

    /** @param subject the subject of the user's token, or an empty string */
    public CommandDigest(Principal user, String subject, String id) {
        add(user.toString());
        add(subject);
        add(id);
        byte[] secret = hash.digest();
        idHash = ByteBuffer.wrap(secret).getLong();
        hash.update(secret);
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    public void addRecord(byte[] value, List<Header> headers, OptionalInt partition, OptionalLong timestampMs) {
        add(value);
        add(headers.size());
        for (Header header : headers) {
            add(header.key());
            add(header.value());
        }
        add(partition.orElse(-1));
        add(timestampMs.orElse(-1));
        records++;
        recordsWithTime += timestampMs.isPresent() ? 1 : 0;
    }

    /** Adds a written key, after all records. */
    public void addKey(String topic, byte[] key, int recordCount) {
        add(topic);
        add(key);
        add(recordCount);
    }

    public boolean hasTimestamps() {
        return recordsWithTime > 0;
    }

    /** Returns whether only some records have a timestamp. That is invalid, because a partition remembers only one per batch. */
    public boolean mixesTimestamps() {
        return recordsWithTime > 0 && recordsWithTime < records;
    }

    /** Ends the digest. */
    public CommandId finish() {
        return CommandId.of(idHash, ByteBuffer.wrap(hash.digest()).getInt());
    }

    private void add(String text) {
        add(text.getBytes(StandardCharsets.UTF_8));
    }

    private void add(byte[] bytes) {
        add(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            hash.update(bytes);
        }
    }

    private void add(long number) {
        hash.update(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
    }
}
