/**
 * {@code braid rules}: manages the rules that configure topics by name prefix. Start with
 * {@link io.braid.cli.rules.RulesCommand}.
 */
package io.braid.cli.rules;
