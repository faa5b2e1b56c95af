package io.braid.broker.http.api;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Explains the parser's errors in terms of the request. The parser's messages name its own classes and options. Pure. */
public final class JsonErrors {
    private static final int MAX_PATH_LEVELS = 6;
    private static final int MAX_NAME_CHARS = 60;

    /** Patterns for the start of the parser's messages, each with its explanation. The first match applies. */
    private static final List<Map.Entry<Pattern, String>> CAUSES = List.of(
            cause("Unexpected end-of-input", "the body ends too early; add the missing quote, bracket or brace"),
            cause("Duplicate field", "the field is specified more than once"),
            cause(
                    "(?:Unrecognized|Non-standard) token '([^']{1,60})",
                    "$1 is not a JSON value; put strings in double quotes"),
            cause("Unexpected character \\('''", "strings and field names need double quotes, not single quotes"),
            cause("Unexpected character.*0xfeff", "a byte order mark is allowed only at the start of the body"),
            cause("Unexpected character \\('[/#]'", "JSON does not allow comments"),
            cause("Unexpected character \\('[}\\]]'.*(?:field name|value)", "a value is missing, or a comma is extra"),
            cause(".*start field name", "a field name must be in double quotes"),
            cause(".*expecting comma", "a comma or a closing bracket or brace is missing"),
            cause(".*expecting a colon", "a colon must follow the field name"),
            cause("Unexpected close marker", "the closing bracket or brace does not match the opening one"),
            cause("Illegal unquoted character", "a string has a control character; escape a line break as \\\\n"),
            cause(".*character escape", "a string has an invalid escape sequence; write a backslash as \\\\\\\\"),
            cause(".*(?:numeric value|[Nn]umber)", "the number is malformed"),
            cause(
                    WellFormedStrings.PROBLEM + "|Unexpected low surrogate|Broken surrogate pair",
                    "a string has an unpaired surrogate, such as half an emoji; remove it, or complete the pair"),
            cause("Document nesting depth.*allowed \\((\\d+)", "arrays and objects may be nested $1 levels deep"),
            cause("Token count.*allowed \\((\\d+)", "the body may have $1 tokens (names, values and brackets)"),
            cause("String value length.*allowed \\((\\d+)", "a string may have $1 characters"),
            cause("Name length.*allowed \\((\\d+)", "a field name may have $1 characters"));

    private JsonErrors() {}

    private static Map.Entry<Pattern, String> cause(String pattern, String explanation) {
        return Map.entry(Pattern.compile(pattern, Pattern.DOTALL), explanation);
    }

    public static HttpError notUtf8() {
        return HttpError.invalid(
                "the body is not valid UTF-8; encode it as UTF-8, not as Latin-1 or UTF-16, and name any gzip compression in Content-Encoding");
    }

    /** Explains a failure at the position of the parser. */
    public static HttpError of(JacksonException failure, JsonStreamContext context) {
        JsonLocation at = failure.getLocation();
        String path = path(context);
        return HttpError.invalid((failure instanceof StreamConstraintsException
                        ? "the body exceeds a limit"
                        : "the body is not valid JSON")
                + (path.isEmpty() ? "" : " at field " + path)
                + (at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")")
                + ": " + explain(failure.getOriginalMessage()));
    }

    private static String explain(String message) {
        if (message.startsWith("Number value length")) {
            return "a number may have " + StreamReadConstraints.DEFAULT_MAX_NUM_LEN + " digits";
        }
        for (Map.Entry<Pattern, String> cause : CAUSES) {
            Matcher found = cause.getKey().matcher(message);
            if (found.lookingAt()) {
                StringBuilder explanation = new StringBuilder();
                found.appendReplacement(explanation, cause.getValue());
                return explanation.toString();
            }
        }
        return "the character at this position is not allowed there";
    }

    /** Returns the outermost levels of a position, such as {@code records[2].value}. */
    private static String path(JsonStreamContext innermost) {
        ArrayDeque<String> levels = new ArrayDeque<>();
        for (JsonStreamContext level = innermost; level != null; level = level.getParent()) {
            String name = level.getCurrentName();
            if (level.inArray()) {
                levels.addFirst("[" + level.getCurrentIndex() + "]");
            } else if (name != null) {
                levels.addFirst(
                        "." + (name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "..." : name));
            }
        }
        String path = levels.stream().limit(MAX_PATH_LEVELS).collect(Collectors.joining());
        return (path.startsWith(".") ? path.substring(1) : path) + (levels.size() > MAX_PATH_LEVELS ? "..." : "");
    }
}
