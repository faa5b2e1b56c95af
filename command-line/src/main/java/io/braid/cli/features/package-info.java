/**
 * {@code braid features}: shows and upgrades feature levels. Start with {@link io.braid.cli.features.FeaturesCommand}.
 */
package io.braid.cli.features;
