package io.braid.perf.replay;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.SplittableRandom;
import java.util.UUID;

/** Generates JSON orders with random ids, prices and words, which compress like business events. Owned by one thread. */
final class JsonValues {
    static final int MIN_BYTES = 100;

    private static final String[] WORDS = ("red blue green black steel cotton wireless compact lamp chair cable kettle"
                    + " jacket monitor battery filter express standard pickup fragile gift berlin austin osaka")
            .split(" ", -1);
    private static final String NOTE = "],\"note\":\"";
    private static final String END = "\"}";

    private final SplittableRandom random;
    private long timeMs = 1_750_000_000_000L;

    JsonValues(long seed) {
        random = new SplittableRandom(seed);
    }

    /** Returns a JSON object of exactly the given size, which must be at least {@link #MIN_BYTES}. */
    byte[] next(int bytes) {
        timeMs += random.nextInt(50);
        StringBuilder json = new StringBuilder(bytes)
                .append("{\"id\":\"")
                .append(new UUID(random.nextLong(), random.nextLong()))
                .append("\",\"time\":")
                .append(timeMs)
                .append(",\"items\":[");
        int itemsEnd = bytes - NOTE.length() - END.length();
        for (String item = item(); json.length() + item.length() <= itemsEnd; item = "," + item()) {
            json.append(item);
        }
        json.append(NOTE);
        while (json.length() < bytes) {
            json.append(word()).append(' ');
        }
        json.setLength(bytes - END.length());
        return json.append(END).toString().getBytes(UTF_8);
    }

    private String item() {
        return "{\"sku\":\"SKU-" + random.nextInt(1_000_000) + "\",\"name\":\"" + word() + " " + word()
                + "\",\"quantity\":" + random.nextInt(1, 10) + ",\"priceCents\":" + random.nextInt(50_000)
                + ",\"currency\":\"EUR\",\"inStock\":" + random.nextBoolean() + "}";
    }

    private String word() {
        return WORDS[random.nextInt(WORDS.length)];
    }
}
