/**
 * The clients of a run: producers, manually assigned readers and group members. Read {@link io.braid.chaos.load.Load}
 * first.
 *
 * <p>With {@code --client braid}, one of the two consumers and two in three group members scan the shards, as they
 * would for a wide topic. The others, and the final read, fetch by partition. One transactional member also scans, with
 * {@code read_committed}, and aborts one transaction in ten; the other transactional clients always use kafka-clients.
 * A moved partition leaves the scan, so give a long run more {@code --partitions}.
 *
 * <p>{@code delivery.timeout.ms} is longer than the run. If it expired for an in-flight batch, the Java producer would
 * resend later batches under a new epoch, creating duplicates that no broker can detect.
 */
package io.braid.chaos.load;
