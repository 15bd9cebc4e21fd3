package strom.client;

import static org.junit.Assert.assertArrayEquals;
import static org.junit.Assert.assertThrows;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.Test;

import java.io.ByteArrayOutputStream;
import java.util.List;

public class AvroEncoderTest {
    private static Json json(String text) {
        return Json.parse(text.replace('\'', '"'));
    }

    private static String status(String namespace, String symbols) {
        return String.format(
                "{'type':'enum','name':'Status','namespace':'%s','symbols':[%s]}",
                namespace, symbols);
    }

    private static Column text(String name) {
        return new Column(name, Column.Kind.STRING, 0, 0, List.of(), List.of(name), false);
    }

    /** Encodes texts as the fields of a record in the namespace shop, which have these types. */
    private static byte[] encode(List<String> types, String... values) {
        StringBuilder fields = new StringBuilder();
        Column[] columns = new Column[values.length];
        Object[] row = new Object[values.length];
        for (int at = 0; at < values.length; at++) {
            fields.append(at == 0 ? "" : ",")
                    .append("{'name':'f" + at + "','type':" + types.get(at) + "}");
            columns[at] = text("f" + at);
            row[at] = values[at].getBytes(UTF_8);
        }
        AvroNames names =
                new AvroNames(
                        json(
                                "{'type':'record','name':'Row','namespace':'shop','fields':["
                                        + fields
                                        + "]}"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new AvroEncoder(names, column -> false)
                .writer(names.root, Column.of("row", Column.Kind.STRUCT, columns))
                .accept(row, out);
        return out.toByteArray();
    }

    private static byte[] defaultOf(String type, String value) {
        AvroNames names = new AvroNames(json(type));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        AvroDefault.write(json(value), names.root, names, out);
        return out.toByteArray();
    }

    @Test
    public void typesOfOneNameStayApart() {
        List<String> types =
                List.of(
                        status("shop", "'NEW','PENDING'"),
                        status("payment", "'PENDING'"),
                        status("", "'NEW','DONE','PENDING'"),
                        "'Status'",
                        "'payment.Status'",
                        "'.Status'");
        String[] values = types.stream().map(each -> "PENDING").toArray(String[]::new);
        assertArrayEquals(new byte[] {2, 0, 4, 2, 0, 4}, encode(types, values));
    }

    @Test
    public void aTypeWithoutANamespaceIsFoundWithinOne() {
        assertArrayEquals(
                new byte[] {0, 2}, encode(List.of(status("", "'A','B'"), "'Status'"), "A", "B"));
    }

    @Test
    public void aDefaultTakesTheFirstBranchThatHoldsIt() {
        assertArrayEquals(
                new byte[] {2, 2, 'a'},
                defaultOf("[{'type':'fixed','name':'Pair','size':2},'string']", "'a'"));
        String record = "{'type':'record','name':'R','fields':[{'name':'n','type':'string'}]}";
        assertArrayEquals(
                new byte[] {2, 2, 2, 'n', 6, 0},
                defaultOf("[" + record + ",{'type':'map','values':'int'}]", "{'n':3}"));
    }

    @Test
    public void aTextThatIsNoValueOfItsLogicalTypeIsRefused() {
        String fixed = "{'type':'fixed','name':'F','size':%d,'logicalType':'%s'}";
        assertThrows(
                StromException.class,
                () -> encode(List.of(String.format(fixed, 16, "uuid")), "1-2-3-4-5"));
        for (String text : List.of("P-1D", "PT0.0001S", "soon")) {
            assertThrows(
                    StromException.class,
                    () -> encode(List.of(String.format(fixed, 12, "duration")), text));
        }
        assertThrows(
                StromException.class,
                () ->
                        encode(
                                List.of("{'type':'bytes','logicalType':'decimal','precision':40}"),
                                "0.5"));
    }
}
