/** The annotation that separates internal types from the supported client API. */
package io.braid.client.annotation;
