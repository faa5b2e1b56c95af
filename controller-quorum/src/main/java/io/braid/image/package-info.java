/**
 * The immutable metadata image of the cluster: topics, shards, pools, brokers and configs at one version. Start with
 * {@link io.braid.image.ClusterImage}. Controllers and brokers build images only by applying
 * {@link io.braid.image.MetadataRecord}s. Any thread may read an image.
 */
package io.braid.image;
