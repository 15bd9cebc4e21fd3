import static java.nio.charset.StandardCharsets.UTF_8;

import strom.client.Json;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the shells of both engines share: the loop over requests, and the form of values in answers.
 */
final class Shell {
    interface Engine {
        Object answer(Json request) throws Exception;
    }

    private Shell() {}

    static void serve(Engine engine) {
        PrintStream answers = new PrintStream(System.out, true, UTF_8);
        System.setOut(System.err);
        new BufferedReader(new InputStreamReader(System.in, UTF_8))
                .lines()
                .forEach(
                        line -> {
                            try {
                                answers.println(
                                        new Json(
                                                Collections.singletonMap(
                                                        "result",
                                                        engine.answer(Json.parse(line)))));
                            } catch (Exception | LinkageError | AssertionError error) {
                                error.printStackTrace();
                                Stream<Throwable> causes =
                                        Stream.iterate(
                                                error, Objects::nonNull, Throwable::getCause);
                                answers.println(
                                        new Json(
                                                Map.of(
                                                        "error",
                                                        causes.map(Throwable::toString)
                                                                .collect(
                                                                        Collectors.joining(
                                                                                "\n")))));
                            }
                        });
        Runtime.getRuntime().halt(0);
    }

    /**
     * A value as `plain` in shells.py makes it; `open` turns an engine's own containers into arrays
     * and maps.
     */
    static Object plain(Object given, UnaryOperator<Object> open) {
        Object value =
                given instanceof LocalDateTime
                        ? ((LocalDateTime) given).toInstant(ZoneOffset.UTC)
                        : open.apply(given);
        if (value instanceof Map) {
            return new TreeMap<>((Map<?, ?>) value)
                    .entrySet().stream()
                            .map(each -> plain(new Object[] {each.getKey(), each.getValue()}, open))
                            .collect(Collectors.toList());
        }
        if (value instanceof Object[]) {
            return Arrays.stream((Object[]) value)
                    .map(item -> plain(item, open))
                    .collect(Collectors.toList());
        }
        if (value instanceof Instant) {
            return ChronoUnit.MICROS.between(Instant.EPOCH, (Instant) value);
        }
        if (value instanceof LocalTime) {
            return ((LocalTime) value).toNanoOfDay() / 1_000_000;
        }
        if (value instanceof byte[]) {
            StringBuilder digits = new StringBuilder();
            for (byte each : (byte[]) value) {
                digits.append(String.format("%02x", each));
            }
            return digits.toString();
        }
        boolean isJson =
                value == null
                        || value instanceof Boolean
                        || value instanceof Number && !(value instanceof BigDecimal);
        return isJson ? value : value.toString();
    }
}
