/**
 * Mirror links, which copy topics from Apache Kafka or another Braid cluster and preserve their offsets.
 *
 * <p>A standby copies a prefix rule if it lies within the link's prefixes and covers no local or promoted topic. It
 * checks idle compacted topics eight times per {@code delete.retention.ms}, and copies them up to the source's last
 * stable offset, so records from the start of an open transaction onward count as lag. A link that polls every topic
 * cannot tell a deletion from a revoked permission, so it deletes an empty copy or a view only when a new topic has the
 * name.
 *
 * <p>Schemas that clients register on a standby get ids about 1,000,000 above the source's, so that the clusters assign
 * different ids. A version that the source deletes permanently is only soft-deleted, because stopped copies may need
 * it. The link replaces it if the source reuses its number.
 */
package io.braid.broker.mirror;
