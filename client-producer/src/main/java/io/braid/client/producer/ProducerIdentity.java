package io.braid.client.producer;

/**
 * The producer id and epoch that brokers use to detect duplicates. Immutable.
 *
 * @param transactional whether batches sent with this identity belong to a transaction
 */
record ProducerIdentity(long id, short epoch, boolean transactional) {
    static final ProducerIdentity NONE = new ProducerIdentity(-1, (short) -1);

    /** The identity of a non-idempotent producer, which needs no id. */
    static final ProducerIdentity ANONYMOUS = new ProducerIdentity(-1, (short) -2);

    /** Creates a non-transactional identity. */
    ProducerIdentity(long id, short epoch) {
        this(id, epoch, false);
    }

    /** Returns whether the epochs are exhausted, so that a new producer id is needed. */
    boolean isLast() {
        return epoch == Short.MAX_VALUE;
    }

    ProducerIdentity next() {
        return new ProducerIdentity(id, (short) (epoch + 1), transactional);
    }
}
