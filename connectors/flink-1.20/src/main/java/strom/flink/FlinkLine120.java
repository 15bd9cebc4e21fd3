package strom.flink;

import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.catalog.CatalogPropertiesUtil;
import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.types.DataType;

import java.util.Map;

/** The interfaces of Flink 1.20 and 2.0. */
final class FlinkLine120 implements FlinkLine {
    @Override
    public Map<String, String> serialize(ResolvedCatalogTable table) {
        return CatalogPropertiesUtil.serializeCatalogTable(table);
    }

    @Override
    public Map<String, String> serialize(ResolvedCatalogMaterializedTable table) {
        return CatalogPropertiesUtil.serializeCatalogMaterializedTable(table);
    }

    /** The planner assumes it of all upserts. */
    @Override
    public ChangelogMode withBareDeletes(ChangelogMode.Builder kinds, boolean areBare) {
        return kinds.build();
    }

    @Override
    public DataType variantType() {
        throw new ValidationException(
                "A Variant needs Flink 2.1. Declare a temporary table without that column.");
    }

    @Override
    public Object variant(byte[] metadata, byte[] value) {
        throw new UnsupportedOperationException("No column has the type of a Variant.");
    }

    @Override
    public Object[] partsOfVariant(Object variant) {
        throw new UnsupportedOperationException("No column has the type of a Variant.");
    }
}
