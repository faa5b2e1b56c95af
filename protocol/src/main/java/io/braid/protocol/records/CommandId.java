package io.braid.protocol.records;

import java.util.HexFormat;
import org.apache.kafka.common.protocol.Errors;

/**
 * The identity of an append that may be repeated. Its batch carries the id as a producer id from a reserved range, and the
 * digest of its content as the base sequence. A partition thus remembers a command for as long as any other producer.
 *
 * <p>A command that writes to several partitions is also the producer of its own transaction.
 */
public record CommandId(long producerId, int digest) {
    /** The time after which the transaction of a failed node is aborted, which releases its keys. */
    public static final int TRANSACTION_TIMEOUT_MS = 5_000;

    /** The error for an id that a partition has stored with another digest. */
    public static final Errors REUSED = Errors.DUPLICATE_RESOURCE;

    /** The result of a query for an id that the partition has not stored. */
    public static final Errors UNKNOWN = Errors.RESOURCE_NOT_FOUND;

    /** The field of a partition's Produce response that marks a duplicate, and has the original batch's maximum timestamp. */
    public static final int ORIGINAL_TAG = 10_017;

    /** The field of a partition's Produce response that has the stored digest after {@link #REUSED}. */
    public static final int DIGEST_TAG = 10_018;

    /** The internal topic that records, for each id, the partitions that decide whether the id is new. */
    public static final String CLAIMS_TOPIC = "__append_ids";

    /** The digest of no content. The leader stores such a batch without its records, so the id can never have any there. */
    public static final int VOID = 0;

    private static final int ID_BITS = 61;
    private static final long RANGE = 2;
    private static final String PREFIX = "__append.";
    private static final int HEX_DIGITS = 16;

    /** Maps two uniformly distributed numbers to their ranges. */
    public static CommandId of(long idHash, int contentHash) {
        return new CommandId((RANGE << ID_BITS) | (idHash >>> (Long.SIZE - ID_BITS)), contentHash & Integer.MAX_VALUE);
    }

    public CommandId asVoid() {
        return new CommandId(producerId, VOID);
    }

    /** Returns the id that replaces this one once it is void. */
    public CommandId next() {
        return of(mix(producerId), digest);
    }

    /** Returns this id with the digest of a batch, which is never {@link #VOID}. */
    public CommandId with(int hash) {
        return new CommandId(producerId, Math.max(VOID + 1, hash & Integer.MAX_VALUE));
    }

    /** The finalizer of MurmurHash3. Stored ids depend on it. */
    public static long mix(long value) {
        long mixed = (value ^ (value >>> 33)) * 0xff51afd7ed558ccdL;
        mixed = (mixed ^ (mixed >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return mixed ^ (mixed >>> 33);
    }

    public static boolean isCommand(long producerId) {
        return producerId >>> ID_BITS == RANGE;
    }

    public String transactionalId() {
        return PREFIX + HexFormat.of().toHexDigits(producerId);
    }

    public static boolean isCommand(String transactionalId) {
        return transactionalId.startsWith(PREFIX)
                && transactionalId.length() == PREFIX.length() + HEX_DIGITS
                && transactionalId
                        .chars()
                        .skip(PREFIX.length())
                        .allMatch(c -> HexFormat.isHexDigit(c) && !Character.isUpperCase(c))
                && isCommand(producerOf(transactionalId));
    }

    /** Returns the producer id in the transactional id of a command. */
    public static long producerOf(String transactionalId) {
        return HexFormat.fromHexDigitsToLong(transactionalId, PREFIX.length(), transactionalId.length());
    }
}
