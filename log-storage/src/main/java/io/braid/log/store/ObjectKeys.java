package io.braid.log.store;

/** The syntax of keys, which is the same in every store so that an archive can be copied between them. */
public final class ObjectKeys {
    private ObjectKeys() {}

    /**
     * Returns the key if it stays under the store's URL.
     *
     * @throws IllegalArgumentException if it has a backslash, or a component that is empty or starts with a dot
     */
    public static String check(String key) {
        if (!isValid(key)) {
            throw new IllegalArgumentException("invalid object key: " + key);
        }
        return key;
    }

    /** Returns the prefix if a valid key can start with it. */
    public static String checkPrefix(String prefix) {
        if (!isValid(prefix + "x")) {
            throw new IllegalArgumentException("invalid object key prefix: " + prefix);
        }
        return prefix;
    }

    /** Returns whether a store accepts the key. Listings omit other names, such as the markers of folders. */
    public static boolean isValid(String key) {
        String path = "/" + key + "/";
        return !path.contains("//") && !path.contains("/.") && key.chars().noneMatch(c -> c < ' ' || c == '\\');
    }
}
