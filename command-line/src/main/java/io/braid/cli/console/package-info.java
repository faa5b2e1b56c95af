/**
 * Standard input, output and error of a command, and the error line and exit code that report a failure. Start with
 * {@link io.braid.cli.console.Console}.
 */
package io.braid.cli.console;
