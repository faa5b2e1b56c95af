/** The ACLs and delegation tokens of a cluster. Immutable. */
package io.braid.image.acl;
