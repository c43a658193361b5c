import org.apache.flink.table.functions.ScalarFunction;

/** Returns its first argument after some milliseconds. It only waits, so a task's rate is the same on a busy machine. */
public class Delay extends ScalarFunction {
  public Long eval(Long value, Integer millis) throws InterruptedException {
    Thread.sleep(millis);
    return value;
  }
}
