import java.io.File;
import org.apache.flink.table.functions.ScalarFunction;

/** Causes backpressure for as long as a file exists. */
public class Slow extends ScalarFunction {
    public Long eval(Long value, String file) throws InterruptedException {
        if (new File(file).exists()) {
            Thread.sleep(100);
        }
        return value;
    }
}
