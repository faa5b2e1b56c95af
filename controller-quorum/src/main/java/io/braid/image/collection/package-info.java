/** The persistent collections from which images share their unchanged parts. */
package io.braid.image.collection;
