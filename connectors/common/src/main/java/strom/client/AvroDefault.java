package strom.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Writes the default of a field, which its schema has as JSON, in Avro's binary form. */
final class AvroDefault {
    private AvroDefault() {}

    /** Appends a value of a type; `names` knows the schema's named types. */
    static void write(Json value, Json given, AvroNames names, ByteArrayOutputStream out) {
        Json type = names.resolve(given);
        if (type.value instanceof List) {
            // Since Avro 1.12, a default can have the type of any branch.
            List<Json> branches = type.items();
            int branch =
                    IntStream.range(0, branches.size())
                            .filter(at -> fits(value, branches.get(at), names))
                            .findFirst()
                            .orElse(0);
            AvroEncoder.number(branch, out);
            write(value, branches.get(branch), names, out);
            return;
        }
        switch (AvroEncoder.typeOf(type)) {
            case "null":
                break;
            case "boolean":
                out.write(value.isTrue() ? 1 : 0);
                break;
            case "int":
            case "long":
                AvroEncoder.number(value.number(), out);
                break;
            case "float":
                AvroEncoder.fixed(Float.floatToIntBits(Float.parseFloat("" + value.value)), 4, out);
                break;
            case "double":
                AvroEncoder.fixed(
                        Double.doubleToLongBits(Double.parseDouble("" + value.value)), 8, out);
                break;
            case "string":
                counted(value.text().getBytes(UTF_8), out);
                break;
            case "bytes":
                counted(value.text().getBytes(ISO_8859_1), out);
                break;
            case "fixed":
                out.writeBytes(value.text().getBytes(ISO_8859_1));
                break;
            case "enum":
                AvroEncoder.number(type.get("symbols").texts().indexOf(value.text()), out);
                break;
            case "array":
                for (Json item : value.items()) {
                    AvroEncoder.number(1, out);
                    write(item, type.get("items"), names, out);
                }
                out.write(0);
                break;
            case "map":
                for (String key : value.textMembers().keySet()) {
                    AvroEncoder.number(1, out);
                    counted(key.getBytes(UTF_8), out);
                    write(value.get(key), type.get("values"), names, out);
                }
                out.write(0);
                break;
            default:
                for (Json field : type.get("fields").items()) {
                    String name = field.get("name").text();
                    Json own = value.has(name) ? value.get(name) : field.get("default");
                    write(own, field.get("type"), names, out);
                }
        }
    }

    private static boolean fits(Json value, Json given, AvroNames names) {
        Json type = names.resolve(given);
        if (type.value instanceof List) {
            return type.items().stream().anyMatch(branch -> fits(value, branch, names));
        }
        switch (AvroEncoder.typeOf(type)) {
            case "null":
                return value.value == null;
            case "boolean":
                return value.value instanceof Boolean;
            case "int":
                return value.toString().matches("-?\\d+") && value.number() == (int) value.number();
            case "long":
                return value.toString().matches("-?\\d+");
            case "float":
            case "double":
                return value.value instanceof Number;
            case "enum":
                return type.get("symbols").texts().contains(value.value);
            case "fixed":
                return value.value instanceof String
                        && value.text().length() == type.get("size").number();
            case "array":
                return value.value instanceof List
                        && value.items().stream()
                                .allMatch(item -> fits(item, type.get("items"), names));
            case "map":
                return value.value instanceof Map
                        && value.textMembers().keySet().stream()
                                .allMatch(key -> fits(value.get(key), type.get("values"), names));
            case "record":
                return value.value instanceof Map
                        && type.get("fields").items().stream()
                                .allMatch(
                                        field -> {
                                            String name = field.get("name").text();
                                            return value.has(name)
                                                    ? fits(
                                                            value.get(name),
                                                            field.get("type"),
                                                            names)
                                                    : field.has("default");
                                        });
            default:
                return value.value instanceof String;
        }
    }

    private static void counted(byte[] bytes, ByteArrayOutputStream out) {
        AvroEncoder.number(bytes.length, out);
        out.writeBytes(bytes);
    }
}
