package strom.flink;

import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.catalog.CatalogPropertiesUtil;
import org.apache.flink.table.catalog.ResolvedCatalogMaterializedTable;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.expressions.DefaultSqlFactory;
import org.apache.flink.table.types.DataType;
import org.apache.flink.types.variant.BinaryVariant;

import java.util.Map;

/** The interfaces of Flink 2.1 and later. */
final class FlinkLine21 implements FlinkLine {
    @Override
    public Map<String, String> serialize(ResolvedCatalogTable table) {
        return CatalogPropertiesUtil.serializeCatalogTable(table, DefaultSqlFactory.INSTANCE);
    }

    @Override
    public Map<String, String> serialize(ResolvedCatalogMaterializedTable table) {
        return CatalogPropertiesUtil.serializeCatalogMaterializedTable(
                table, DefaultSqlFactory.INSTANCE);
    }

    @Override
    public ChangelogMode withBareDeletes(ChangelogMode.Builder kinds, boolean areBare) {
        return kinds.keyOnlyDeletes(areBare).build();
    }

    @Override
    public DataType variantType() {
        return DataTypes.VARIANT();
    }

    @Override
    public Object variant(byte[] metadata, byte[] value) {
        return new BinaryVariant(value, metadata);
    }

    @Override
    public Object[] partsOfVariant(Object variant) {
        BinaryVariant binary = (BinaryVariant) variant;
        return new Object[] {binary.getMetadata(), binary.getValue()};
    }
}
