package io.braid.log.keys;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class BlockFencesTest {
    private static final byte[] ALPHABET = {0, 0, 0, 1, -1};

    private final Random random = new Random(1);

    /** Many names are prefixes of each other, or differ only in trailing zeros. */
    private byte[] name(int sharedBytes) {
        byte[] name = new byte[sharedBytes + random.nextInt(12)];
        for (int i = 0; i < name.length; i++) {
            name[i] = i < sharedBytes ? 1 : ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return name;
    }

    @Test
    void searchAgreesWithTheOrderOfWholeNames() {
        for (int round = 0; round < 1000; round++) {
            int sharedBytes = random.nextInt(20);
            List<byte[]> names = new ArrayList<>();
            for (int left = random.nextInt(round % 2 == 0 ? 4 : 65); left > 0; left--) {
                names.add(name(sharedBytes));
            }
            names.sort(Arrays::compareUnsigned);
            BlockFences.Builder builder = new BlockFences.Builder();
            names.forEach(name -> builder.add(0, 0, new Bytes(name, name.length), 0, 5));
            BlockFences fences = new BlockFences(builder.finish().array);

            for (int i = 0; i < 50; i++) {
                byte[] sought = name(i % 5 == 0 ? random.nextInt(20) : sharedBytes);
                long offset = 5L + i % 2;
                long below = names.stream()
                        .mapToInt(name -> Arrays.compareUnsigned(name, sought))
                        .filter(order -> order < 0 || (order == 0 && offset > 5))
                        .count();
                assertThat((long) fences.ceiling(sought, 0, offset)).isEqualTo(below);
                for (int fence = 0; fence < names.size(); fence++) {
                    assertThat(fences.isBelow(fence, sought, 0, offset)).isEqualTo(fence < below);
                }
            }
        }
    }
}
