import java.util.Scanner;
import org.apache.paimon.catalog.CatalogContext;
import org.apache.paimon.catalog.CatalogFactory;
import org.apache.paimon.catalog.Identifier;
import org.apache.paimon.fs.Path;
import org.apache.paimon.table.source.ReadBuilder;

/** For each name on its input, prints that table of Paimon's database shop in one line: a text and three numbers for each row. */
public final class ReadTotals {
    public static void main(String[] args) throws Exception {
        for (Scanner names = new Scanner(System.in); names.hasNextLine(); ) {
            Identifier name = Identifier.create("shop", names.nextLine());
            StringBuilder rows = new StringBuilder();
            ReadBuilder table = CatalogFactory.createCatalog(CatalogContext.create(new Path(args[0]))).getTable(name).newReadBuilder();
            table.newRead()
                    .createReader(table.newScan().plan())
                    .forEachRemaining(row -> rows.append(row.getString(0) + "," + row.getLong(1) + "," + row.getLong(2) + "," + row.getLong(3) + " "));
            System.out.println(rows);
        }
        System.exit(0);
    }
}
