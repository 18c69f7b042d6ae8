package io.zab.message;

import io.zab.Zxid;
import java.util.Arrays;

/** Parses the test notation for epoch ends: {@code 0:0 1:5 2:3#7}, where 7 is the leadership id of epoch 2. */
public final class Ends {
    private Ends() {}

    public static EpochEnds parse(String text) {
        return new EpochEnds(
                Arrays.stream(text.trim().split(" +")).map(Ends::place).toList());
    }

    public static Place place(String text) {
        String[] parts = text.split("#");
        return new Place(Zxid.parse(parts[0]), parts.length == 1 ? 0 : Integer.parseInt(parts[1]));
    }
}
