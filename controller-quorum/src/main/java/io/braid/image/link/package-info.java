/** The sources of mirror links, and the states of their topics. {@code MirrorLink} combines them. Immutable. */
package io.braid.image.link;
