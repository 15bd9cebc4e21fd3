package strom.flink;

import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.DataType;

import java.util.Map;

/**
 * What differs between the lines of Flink. The modules flink-1.20 and flink-2.1 implement it, and
 * the jar has both. All else is compiled against 1.20.
 */
interface FlinkLine {
    FlinkLine RUNNING = find();

    private static FlinkLine find() {
        String variant = "org/apache/flink/types/variant/Variant.class";
        boolean hasVariants = DataType.class.getClassLoader().getResource(variant) != null;
        String name = "strom.flink.FlinkLine" + (hasVariants ? "21" : "120");
        try {
            return (FlinkLine) Class.forName(name).getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("The connector's jar lacks " + name + ".", error);
        }
    }

    Map<String, String> serialize(ResolvedCatalogTable table);

    Map<String, String> serialize(ResolvedCatalogMaterializedTable table);

    /** Says whether a delete has only its key. */
    ChangelogMode withBareDeletes(ChangelogMode.Builder kinds, boolean areBare);

    DataType variantType();

    Object variant(byte[] metadata, byte[] value);

    /** The metadata and the value. */
    Object[] partsOfVariant(Object variant);
}
