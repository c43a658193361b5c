import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Makes the call of Scala 2.13 and 3 for Seq("a", "b") in both processes, and writes the product of the lengths. */
public class NewScala {
    static int two() {
        return scala.runtime.ScalaRunTime$.MODULE$.wrapRefArray(new String[] {"a", "b"}).length();
    }

    public static void main(String[] args) throws Exception {
        String out = args[0];
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromData(two()).map(n -> Files.writeString(Path.of(out), "" + n * two()).toString()).print();
        env.executeAsync();
    }
}
