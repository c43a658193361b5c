import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.TableEnvironment;

/** Runs a file of SQL with nothing but Flink's public API. */
public class Script {
    private static final Pattern STATEMENT = Pattern.compile("(?s)\\s*(EXECUTE STATEMENT SET.*\nEND|.*?);\n");
    private static final Pattern OPTION = Pattern.compile("SET '(.*)' = '(.*)'");

    public static void main(String[] args) throws Exception {
        TableEnvironment tables = TableEnvironment.create(EnvironmentSettings.inStreamingMode());
        String script = Files.readString(Path.of(args[0])).replaceFirst("\\A(--.*\n)+", "");
        for (Matcher statement = STATEMENT.matcher(script); statement.find(); ) {
            Matcher option = OPTION.matcher(statement.group(1));
            if (option.matches()) {
                tables.getConfig().set(option.group(1), option.group(2));
            } else {
                tables.executeSql(statement.group(1));
            }
        }
    }
}
