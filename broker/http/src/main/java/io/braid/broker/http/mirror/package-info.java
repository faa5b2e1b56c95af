/** The routes that report the status of mirror links. */
package io.braid.broker.http.mirror;
