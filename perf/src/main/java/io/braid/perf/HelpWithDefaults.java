package io.braid.perf;

import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Appends the default value to the description of each option that has one, unless the description explains it. */
final class HelpWithDefaults extends Help {
    HelpWithDefaults(CommandSpec command, Help.ColorScheme colors) {
        super(command, colors);
    }

    @Override
    public Help.IOptionRenderer createDefaultOptionRenderer() {
        Help.IOptionRenderer renderer = super.createDefaultOptionRenderer();
        return (option, labels, colors) -> renderer.render(withDefault(option), labels, colors);
    }

    private OptionSpec withDefault(OptionSpec option) {
        String text = String.join(" ", option.description());
        Object initial = option.initialValue();
        boolean hasDefault = option.defaultValue() != null || initial instanceof Number || initial instanceof String;
        if (!hasDefault
                || option.required()
                || text.contains("(default")
                || commandSpec().usageMessage().showDefaultValues()) {
            return option;
        }
        // picocli formats the description again.
        String escaped = text.replace("%", "%%").replaceFirst("\\.$", "");
        return option.toBuilder()
                .description(escaped + " (default: " + option.defaultValueString(true) + ").")
                .build();
    }
}
