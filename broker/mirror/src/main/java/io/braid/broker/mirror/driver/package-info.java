/**
 * The driver of each link: the one broker that syncs its metadata and offsets and advances its promotions. Start with
 * {@link io.braid.broker.mirror.driver.Drivers}, which owns the thread {@code braid-mirror-driver}.
 */
package io.braid.broker.mirror.driver;
