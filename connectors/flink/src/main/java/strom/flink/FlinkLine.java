package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogPropertiesUtil;
import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.DataType;

import java.util.Map;

/**
 * What differs between the lines of Flink. This class does it as Flink 1.20 and 2.0 need it, and a
 * subclass in the module flink-2.1 as later versions do. All else is compiled against 1.20.
 */
class FlinkLine {
    static final FlinkLine RUNNING = find();

    private static FlinkLine find() {
        try {
            Class.forName("org.apache.flink.types.variant.Variant");
        } catch (ClassNotFoundException before21) {
            return new FlinkLine();
        }
        try {
            return (FlinkLine)
                    Class.forName("strom.flink.FlinkLine21").getDeclaredConstructor().newInstance();
        } catch (ReflectiveOperationException error) {
            throw new IllegalStateException("The connector lacks its part for Flink 2.1.", error);
        }
    }

    Map<String, String> serialize(ResolvedCatalogTable table) {
        return CatalogPropertiesUtil.serializeCatalogTable(table);
    }

    Map<String, String> serialize(ResolvedCatalogMaterializedTable table) {
        return CatalogPropertiesUtil.serializeCatalogMaterializedTable(table);
    }

    /** Says whether a delete has only its key; before 2.1 the planner assumes that of upserts. */
    ChangelogMode withBareDeletes(ChangelogMode.Builder kinds, boolean areBare) {
        return kinds.build();
    }

    DataType variantType() {
        throw new ValidationException(
                "A Variant needs Flink 2.1. Declare a temporary table without that column.");
    }

    Object variant(byte[] metadata, byte[] value) {
        throw new UnsupportedOperationException("No column has the type of a Variant.");
    }
}
