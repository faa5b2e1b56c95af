package io.braid.broker.mirror.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Formats the commands in notes. The source chooses the names in them, so every word is quoted as necessary. */
final class ShellWords {
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9._:=/,+-]+");

    private ShellWords() {}

    /** Returns a {@code braid} command with one positional argument. */
    static String braid(String command, String argument, List<String> options) {
        boolean ambiguous = argument.startsWith("-") || argument.startsWith("@");
        List<String> words = new ArrayList<>(options);
        if (ambiguous) {
            words.addAll(List.of("--", argument));
        } else {
            words.add(0, argument);
        }
        return "braid " + command + " " + join(words);
    }

    static String join(List<String> words) {
        return words.stream().map(ShellWords::quote).collect(Collectors.joining(" "));
    }

    private static String quote(String word) {
        return PLAIN.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
    }
}
