package io.braid.broker.mirror.fetch;

/**
 * The checks that a source broker performs on a partition's fetches. The fetcher makes up for missing ones by comparing
 * its last batch with the source's.
 *
 * @param checksEpochs whether it reports a diverging epoch (Fetch version 12, Kafka 2.7)
 * @param checksIds whether fetches name the topic by the id that it had when the copy started (version 13, Kafka 3.1)
 */
public record SourceLeader(boolean checksEpochs, boolean checksIds, FetchMode mode) {}
