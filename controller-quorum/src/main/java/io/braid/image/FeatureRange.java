package io.braid.image;

/** The levels of a feature, such as {@code metadata.version}, that a broker supports. */
public record FeatureRange(String name, short min, short max) {}
