package io.braid.broker.fuzz;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;

/** Generates JSON text: plausible values, or values of the wrong type, size or depth. */
final class JsonValues {
    private final Choices choices;

    JsonValues(Choices choices) {
        this.choices = choices;
    }

    String string(String plausible) {
        return choices.odd() && choices.oneIn(2) ? any() : quote(choices.string(plausible));
    }

    String number(long plausible) {
        return choices.odd() && choices.oneIn(2) ? any() : Long.toString(choices.number(plausible, Long.SIZE));
    }

    /** Joins alternating names and JSON values; sometimes omits, repeats or renames a member. */
    String object(List<String> namesAndValues) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            String name = namesAndValues.get(i);
            String member = quote(choices.oneIn(4) ? choices.string(name) : name) + ":" + namesAndValues.get(i + 1);
            members.addAll(Collections.nCopies((choices.odd() && choices.oneIn(3)) ? choices.pick(0, 2) : 1, member));
        }
        return "{" + String.join(",", members) + "}";
    }

    /** Returns an array with one element, repeated up to a total of about 6 MB if the choice is odd. */
    String array(String element) {
        int count = choices.odd() ? choices.size(1 + 6_000_000 / (element.length() + 1)) - 1 : choices.between(1, 3);
        return "[" + String.join(",", Collections.nCopies(count, element)) + "]";
    }

    String any() {
        int size = choices.size(20_000);
        return switch (choices.below(8)) {
            case 0 -> "[".repeat(size) + "]".repeat(size);
            case 1 -> "{\"a\":".repeat(size) + "1" + "}".repeat(size);
            case 2 -> choices.pick("", "-", "0.", "1e", "1e-") + "9".repeat(size);
            case 3 -> quote(OddStrings.next(choices, ""));
            case 4 -> "{\"base64\":" + choices.pick("\"AAE=\"", "\"A\"", "\"=\"", "1", "null") + "}";
            case 5 -> array(choices.pick("{}", "[]", "null", "0", "\"\""));
            default ->
                choices.pick(
                        "null",
                        "true",
                        "{}",
                        "[]",
                        "-1",
                        "1.5",
                        "1e400",
                        "1e2147483648",
                        "1e-999999999",
                        "\"\\ud800\"");
        };
    }

    private static String quote(String string) {
        StringBuilder out = new StringBuilder("\"");
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c);
            }
        }
        return out.append('"').toString();
    }
}
