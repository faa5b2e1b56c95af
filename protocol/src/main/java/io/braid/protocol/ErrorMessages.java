package io.braid.protocol;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Optional;
import org.apache.kafka.common.protocol.Message;

/**
 * Shortens the error messages of a response. A message that quotes a long string from the request can exceed the
 * protocol's limit for strings, which would prevent the entire response from being encoded. This class uses reflection,
 * so call it only after encoding has failed. Stateless.
 */
public final class ErrorMessages {
    /** A string of this length always fits, because a character takes at most three bytes. */
    private static final int SAFE_LENGTH = Short.MAX_VALUE / 3;

    private static final int KEPT_AT_EACH_END = 500;

    private ErrorMessages() {}

    /** Removes the middle of every overlong error message, and returns whether there was one. */
    public static boolean shorten(Message message) {
        boolean shortened = false;
        for (Class<?> type = message.getClass();
                type != null && Message.class.isAssignableFrom(type);
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                shortened |= !Modifier.isStatic(field.getModifiers()) && shorten(message, field);
            }
        }
        return shortened;
    }

    private static boolean shorten(Message owner, Field field) {
        try {
            field.setAccessible(true);
            Object value = field.get(owner) instanceof Optional<?> optional ? optional.orElse(null) : field.get(owner);
            if (field.get(owner) instanceof String text
                    && text.length() > SAFE_LENGTH
                    && field.getName().matches("(?i).*message")) {
                field.set(
                        owner,
                        text.substring(0, KEPT_AT_EACH_END) + "..." + text.substring(text.length() - KEPT_AT_EACH_END));
                return true;
            }
            boolean shortened = value instanceof Message nested && shorten(nested);
            if (value instanceof Collection<?> elements) {
                for (Object element : elements) {
                    shortened |= element instanceof Message nested && shorten(nested);
                }
            }
            return shortened;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
