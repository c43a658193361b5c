import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.paimon.catalog.CatalogContext;
import org.apache.paimon.catalog.CatalogFactory;
import org.apache.paimon.catalog.Identifier;
import org.apache.paimon.fs.Path;
import org.apache.paimon.table.source.ReadBuilder;

/** Prints the table shop.orders of both lakes below a directory, with the lakes' own libraries. Each line begins with its lake. */
public final class ReadLakes {
    public static void main(String[] args) throws Exception {
        StringBuilder rows = new StringBuilder();
        ReadBuilder paimon = CatalogFactory.createCatalog(CatalogContext.create(new Path(args[0] + "/paimon")))
                .getTable(Identifier.create("shop", "orders"))
                .newReadBuilder();
        paimon.newRead()
                .createReader(paimon.newScan().plan())
                .forEachRemaining(row -> rows.append("Paimon " + row.getInt(0) + "," + row.getInt(1) + "\n"));
        for (Record row : IcebergGenerics.read(new HadoopTables(new Configuration()).load(args[0] + "/iceberg/shop/orders")).build()) {
            rows.append("Iceberg " + row.get(0) + "," + row.get(1) + "\n");
        }
        System.out.print(rows);
        System.exit(0);
    }
}
