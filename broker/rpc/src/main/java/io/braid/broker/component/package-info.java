/** The lifecycle through which a feature plugs into the broker. */
package io.braid.broker.component;
