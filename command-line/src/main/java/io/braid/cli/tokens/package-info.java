/** {@code braid tokens}: edits the file of signing keys, and signs tokens, without contacting a cluster. */
package io.braid.cli.tokens;
