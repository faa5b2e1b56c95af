/** Runs Braid's image with Testcontainers. This package uses none of Braid's other classes. */
package io.braid.testcontainers;
