package io.braid.broker.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.braid.protocol.message.ByteWriter;
import java.util.List;
import java.util.Locale;

/** Generates strings that parsers tend to mishandle. None of them is a URL, a host address or an absolute path. */
final class OddStrings {
    /** Stands for the byte 0xFF, which is invalid in UTF-8 and triples in size when it is decoded and encoded again. */
    private static final String INVALID_BYTE = "\uFFFF";

    private static final List<String> FRAGMENTS = List.of(
            "a",
            "a",
            "9",
            ".",
            "_",
            "-",
            " ",
            "*",
            ",",
            "=",
            ":",
            ";",
            "@",
            "%",
            "\"",
            "'",
            "\\",
            "(",
            "[",
            "{",
            "a,",
            "a=b,",
            "\0",
            "\n",
            "\r\n",
            "\t",
            "\u001b[2J",
            "é",
            "İ",
            "\u0663",
            "\uD83D\uDE00",
            "\uD800",
            "\uFEFF",
            INVALID_BYTE,
            INVALID_BYTE,
            "%s",
            "{}",
            "%00",
            "%zz",
            "=2C");
    private static final List<String> WHOLE = List.of(
            "",
            "",
            " ",
            ".",
            "..",
            "*",
            "null",
            "NaN",
            "Infinity",
            "1e999999999",
            "-0",
            "0x10",
            "1.5",
            "99999999999999999999",
            "true",
            "__consumer_offsets",
            "__transaction_state",
            "__cluster_metadata",
            SteadyClient.NAME,
            "fuzz.",
            "fuzz.*",
            "User:",
            ".*",
            "(a*)*b",
            "((a{1000}){1000}){1000}",
            "(?i)\\pL{900}",
            "[z-a]",
            "\\Q",
            "(?P<n>",
            "a{2,1}");

    private OddStrings() {}

    /** Returns an odd string, often one that starts like the plausible string so that it passes authorization. */
    static String next(Choices choices, String plausible) {
        String fragment = choices.pick(FRAGMENTS);
        return switch (choices.below(8)) {
            case 0, 1 -> choices.pick(WHOLE);
            case 2 -> Long.toString(choices.boundary(Long.SIZE));
            case 3 -> plausible + fragment;
            case 4 -> {
                int at = choices.below(plausible.length() + 1);
                yield plausible.substring(0, at) + fragment + (choices.oneIn(2) ? plausible.substring(at) : "");
            }
            case 5 -> fill(plausible, fragment, choices.pick(249, 250, 255, 256, 4096, 11_000, 32_767, 32_767));
            case 6 -> fill(plausible, fragment, choices.size(70_000));
            default -> fill("", fragment, choices.size(70_000));
        };
    }

    private static String fill(String start, String fragment, int bytes) {
        return start + fragment.repeat(Math.max(0, bytes - start.length()) / encode(fragment).length);
    }

    /** Encodes as UTF-8, except for the placeholder of the invalid byte. */
    static byte[] encode(String string) {
        ByteWriter out = new ByteWriter(string.length() + 1);
        int from = 0;
        for (int at; (at = string.indexOf(INVALID_BYTE, from)) >= 0; from = at + 1) {
            out.writeRaw(string.substring(from, at).getBytes(UTF_8));
            out.writeByte(0xFF);
        }
        out.writeRaw(string.substring(from).getBytes(UTF_8));
        return out.toByteArray();
    }

    /** Shortens a string for a report: collapses runs of one character and escapes everything but printable ASCII. */
    static String printable(String string, int maxLength) {
        StringBuilder out = new StringBuilder();
        int at = 0;
        while (at < string.length() && out.length() < maxLength) {
            char c = string.charAt(at);
            int run = 1;
            while (at + run < string.length() && string.charAt(at + run) == c) {
                run++;
            }
            out.append(c >= ' ' && c <= '~' ? String.valueOf(c) : String.format(Locale.ROOT, "\\u%04x", (int) c));
            out.append(run > 20 ? "<" + run + " times>" : "");
            at += run > 20 ? run : 1;
        }
        return at < string.length() ? out + "... (" + string.length() + " characters)" : out.toString();
    }
}
