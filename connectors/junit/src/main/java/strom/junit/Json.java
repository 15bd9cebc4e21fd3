package strom.junit;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads JSON. A library in this jar could clash with the one of the application under test. */
final class Json {
    private final String text;
    private int at;

    private Json(String text) {
        this.text = text;
    }

    /** Gives a Map, List, String, Boolean or null, a Long for a whole number, or a BigDecimal. */
    static Object parse(String text) {
        try {
            Json json = new Json(text.strip());
            Object value = json.value();
            if (json.at == json.text.length()) {
                return value;
            }
            throw new IllegalArgumentException("Text follows the value.");
        } catch (IndexOutOfBoundsException | IllegalArgumentException error) {
            throw new StromException("This is not JSON: " + text, error);
        }
    }

    private Object value() {
        if (skip("{")) {
            Map<String, Object> fields = new LinkedHashMap<>();
            items("}", () -> fields.put(name(), value()));
            return fields;
        } else if (skip("[")) {
            List<Object> values = new ArrayList<>();
            items("]", () -> values.add(value()));
            return values;
        } else if (skip("\"")) {
            return restOfString();
        } else if (skip("true")) {
            return true;
        } else if (skip("false")) {
            return false;
        }
        return skip("null") ? null : number();
    }

    private void items(String end, Runnable item) {
        if (!skip(end)) {
            do {
                item.run();
            } while (skip(","));
            expect(end);
        }
    }

    private String name() {
        expect("\"");
        String name = restOfString();
        expect(":");
        return name;
    }

    private String restOfString() {
        StringBuilder string = new StringBuilder();
        for (char next; (next = text.charAt(at++)) != '"'; ) {
            if (next != '\\') {
                string.append(next);
            } else if (text.charAt(at++) == 'u') {
                string.append((char) Integer.parseInt(text, at, at += 4, 16));
            } else {
                string.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at - 1))));
            }
        }
        return string.toString();
    }

    private Number number() {
        int start = at;
        while (at < text.length() && "+-.eE0123456789".indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        BigDecimal number = new BigDecimal(text.substring(start, at));
        if (number.scale() == 0 && number.unscaledValue().bitLength() < Long.SIZE) {
            return number.longValue();
        }
        return number;
    }

    private void expect(String token) {
        if (!skip(token)) {
            throw new IllegalArgumentException(token + " is missing at character " + at + ".");
        }
    }

    private boolean skip(String token) {
        while (Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        boolean isThere = text.startsWith(token, at);
        at += isThere ? token.length() : 0;
        return isThere;
    }
}
