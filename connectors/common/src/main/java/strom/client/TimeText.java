package strom.client;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the spellings of dates and times that the broker's TimeText.swift reads. */
final class TimeText {
    private static final Pattern INSTANT =
            Pattern.compile(
                    "(\\d{4}-\\d\\d-\\d\\d)(?:[Tt"
                        + " ]([01]\\d|2[0-3]):([0-5]\\d)(?::([0-5]\\d|60)(?:[.,](\\d+))?)?(?:"
                        + " ?(?:[Zz]|UTC|([+-])([01]\\d|2[0-3])(?::?([0-5]\\d))?)(?:\\[.*])?)?)?");

    private TimeText() {}

    /** A time without a zone is in UTC, and a date is its midnight. */
    static Instant instant(String text) {
        Matcher parts = INSTANT.matcher(text);
        if (!parts.matches()) {
            throw new DateTimeException("no time");
        }
        long zone =
                ("-".equals(parts.group(6)) ? -1 : 1) * (number(parts, 7) * 60 + number(parts, 8));
        long minutes =
                (LocalDate.parse(parts.group(1)).toEpochDay() * 24 + number(parts, 2)) * 60
                        + number(parts, 3)
                        - zone;
        String fraction = (parts.group(5) == null ? "" : parts.group(5)) + "000000000";
        return Instant.ofEpochSecond(
                minutes * 60 + number(parts, 4), Long.parseLong(fraction.substring(0, 9)));
    }

    private static long number(Matcher parts, int group) {
        return parts.group(group) == null ? 0 : Long.parseLong(parts.group(group));
    }
}
