package strom.client;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A value of JSON: null, a Boolean, a Number, a String, a List or a Map. A member that is missing
 * reads as null.
 *
 * <p>Flink and Spark bring different versions of Jackson under different names, so the connectors
 * use neither.
 */
public final class Json {
    public final Object value;

    public Json(Object value) {
        this.value = value;
    }

    public static Json parse(String text) {
        return new Json(new Parser(text).whole());
    }

    public Json get(String name) {
        return new Json(value instanceof Map ? ((Map<?, ?>) value).get(name) : null);
    }

    public boolean has(String name) {
        return value instanceof Map && ((Map<?, ?>) value).containsKey(name);
    }

    public List<Json> items() {
        return value instanceof List
                ? ((List<?>) value).stream().map(Json::new).collect(Collectors.toList())
                : List.of();
    }

    /** The string, or an empty one for any other value. */
    public String text() {
        return value instanceof String ? (String) value : "";
    }

    public List<String> texts() {
        return items().stream().map(Json::text).collect(Collectors.toList());
    }

    public Map<String, String> textMembers() {
        Map<String, String> found = new HashMap<>();
        if (value instanceof Map) {
            ((Map<?, ?>) value)
                    .forEach((name, member) -> found.put((String) name, new Json(member).text()));
        }
        return found;
    }

    /** The number, or 0 for any other value. */
    public long number() {
        return value instanceof Number ? ((Number) value).longValue() : 0;
    }

    public boolean isTrue() {
        return Boolean.TRUE.equals(value);
    }

    @Override
    public String toString() {
        return write(value, new StringBuilder()).toString();
    }

    private static StringBuilder write(Object value, StringBuilder out) {
        String separator = "";
        if (value instanceof Map) {
            out.append('{');
            for (Map.Entry<?, ?> member : ((Map<?, ?>) value).entrySet()) {
                write(member.getValue(), write(member.getKey(), out.append(separator)).append(':'));
                separator = ",";
            }
            return out.append('}');
        }
        if (value instanceof Collection) {
            out.append('[');
            for (Object item : (Collection<?>) value) {
                write(item, out.append(separator));
                separator = ",";
            }
            return out.append(']');
        }
        if (value instanceof String) {
            out.append('"');
            for (char letter : ((String) value).toCharArray()) {
                if (letter < ' ') {
                    out.append(String.format("\\u%04x", (int) letter));
                } else {
                    out.append(letter == '"' || letter == '\\' ? "\\" : "").append(letter);
                }
            }
            return out.append('"');
        }
        return out.append(
                value instanceof BigDecimal ? ((BigDecimal) value).toPlainString() : value);
    }

    private static final class Parser {
        /** A record must not exhaust the stack, or the heap when its number is spelled out. */
        private static final int MAX_DEPTH = 500;

        private static final int MAX_EXPONENT = 5000;

        private static final Pattern HEX_DIGITS = Pattern.compile("\\p{XDigit}+");

        private final String text;
        private int position;

        Parser(String text) {
            this.text = text.strip();
        }

        Object whole() {
            try {
                Object value = value(0);
                require(position == text.length());
                return value;
            } catch (IndexOutOfBoundsException | IllegalArgumentException error) {
                throw new StromException(
                        "This is not JSON: " + text.substring(0, Math.min(100, text.length())),
                        error);
            }
        }

        private Object value(int depth) {
            require(depth < MAX_DEPTH);
            if (take("{")) {
                Map<Object, Object> members = new LinkedHashMap<>();
                while (!take("}")) {
                    require((members.isEmpty() || take(",")) && take("\""));
                    String name = string();
                    require(take(":"));
                    members.put(name, value(depth + 1));
                }
                return members;
            }
            if (take("[")) {
                List<Object> items = new ArrayList<>();
                while (!take("]")) {
                    require(items.isEmpty() || take(","));
                    items.add(value(depth + 1));
                }
                return items;
            }
            for (Boolean word : Arrays.asList(true, false, null)) {
                if (take(String.valueOf(word))) {
                    return word;
                }
            }
            return take("\"") ? string() : number();
        }

        private BigDecimal number() {
            int start = position;
            while (position < text.length()
                    && "+-.0123456789eE".indexOf(text.charAt(position)) >= 0) {
                position++;
            }
            BigDecimal number = new BigDecimal(text.substring(start, position));
            require(Math.abs((long) number.scale()) < MAX_EXPONENT);
            return number;
        }

        private String string() {
            StringBuilder found = new StringBuilder();
            for (char letter = text.charAt(position++);
                    letter != '"';
                    letter = text.charAt(position++)) {
                if (letter != '\\') {
                    found.append(letter);
                } else if (text.charAt(position) == 'u') {
                    // Java would take a sign too.
                    String digits = text.substring(position + 1, position + 5);
                    require(HEX_DIGITS.matcher(digits).matches());
                    found.append((char) Integer.parseInt(digits, 16));
                    position += 5;
                } else {
                    found.append(
                            "\"\\/\b\f\n\r\t"
                                    .charAt("\"\\/bfnrt".indexOf(text.charAt(position++))));
                }
            }
            return found.toString();
        }

        private boolean take(String token) {
            while (Character.isWhitespace(text.charAt(position))) {
                position++;
            }
            boolean comes = text.startsWith(token, position);
            position += comes ? token.length() : 0;
            return comes;
        }

        private void require(boolean holds) {
            if (!holds) {
                throw new IllegalArgumentException("unexpected text at position " + position);
            }
        }
    }
}
