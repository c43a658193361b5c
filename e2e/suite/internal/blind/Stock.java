package dev.waterwheel.e2e;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.eventtime.WatermarkGenerator;
import org.apache.flink.api.common.eventtime.WatermarkOutput;
import org.apache.flink.api.common.eventtime.WatermarkStrategy;
import org.apache.flink.api.common.functions.OpenContext;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.MapState;
import org.apache.flink.api.common.state.MapStateDescriptor;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.connector.source.util.ratelimit.RateLimiterStrategy;
import org.apache.flink.connector.datagen.source.DataGeneratorSource;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.KeyedProcessFunction;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;
import org.apache.flink.streaming.api.functions.windowing.ProcessWindowFunction;
import org.apache.flink.streaming.api.windowing.assigners.TumblingEventTimeWindows;
import org.apache.flink.streaming.api.windowing.windows.TimeWindow;
import org.apache.flink.util.Collector;

/**
 * Deals the numbers 0, 1, 2, … to keys in turn, and writes three lines for each: its key's state, its timer, and its window. A number
 * is its own event time, so each line follows from the number alone. The first argument is the output directory; others are ignored.
 */
public final class Stock {
  private static final int KEYS = 64, WINDOW_KEYS = 8, REMEMBERED = 3, ROWS_PER_SECOND = 40;
  private static final int BLOCKS = 80, BLOCK_BYTES = 16 << 10;

  public static void main(String[] args) throws Exception {
    StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
    DataStream<Long> numbers = env
        .fromSource(new DataGeneratorSource<Long>(n -> n, Long.MAX_VALUE, RateLimiterStrategy.perSecond(ROWS_PER_SECOND), Types.LONG),
            WatermarkStrategy.<Long>forGenerator(context -> new AfterEachRow()).withTimestampAssigner((n, none) -> n), "numbers")
        .setParallelism(1).uid("numbers");
    DataStream<String> states = numbers.keyBy(n -> n % KEYS, Types.LONG).process(new States()).name("states").uid("states");
    DataStream<String> windows = numbers.keyBy(n -> n % WINDOW_KEYS, Types.LONG)
        .window(TumblingEventTimeWindows.of(Duration.ofMillis(KEYS))).process(new Windows()).name("windows").uid("windows");
    states.union(windows)
        .sinkTo(FileSink.forRowFormat(new Path(args[0]), new SimpleStringEncoder<String>())
            .withBucketAssigner(new BasePathBucketAssigner<>()).withRollingPolicy(OnCheckpointRollingPolicy.build()).build())
        .name("files").uid("files");
    env.execute("stock");
  }

  /** Stays one row behind, so each snapshot has an open window. */
  private static final class AfterEachRow implements WatermarkGenerator<Long> {
    @Override public void onEvent(Long n, long time, WatermarkOutput out) { out.emitWatermark(new Watermark(n - 1)); }

    @Override public void onPeriodicEmit(WatermarkOutput out) {}
  }

  /** Flink writes this as a POJO. */
  public static final class Total {
    public long count, sum;
  }

  /** Flink writes this with Kryo, since the field is private. */
  public static final class Boxed {
    private long number;
  }

  private static final class States extends KeyedProcessFunction<Long, Long, String> {
    private transient ValueState<Total> total;
    private transient ListState<Long> list;
    private transient MapState<Long, Boxed> map;
    // These two are written once. So each checkpoint needs old files: small ones and large ones.
    private transient ValueState<byte[]> firstBlock;
    private transient MapState<Integer, byte[]> otherBlocks;
    // Only a restore can change the blocks, so a task reads them once.
    private transient Map<Long, Long> checksums;

    @Override public void open(OpenContext context) {
      total = getRuntimeContext().getState(new ValueStateDescriptor<>("total", Total.class));
      list = getRuntimeContext().getListState(new ListStateDescriptor<>("list", Long.class));
      map = getRuntimeContext().getMapState(new MapStateDescriptor<>("map", Long.class, Boxed.class));
      firstBlock = getRuntimeContext().getState(new ValueStateDescriptor<>("first-block", byte[].class));
      otherBlocks = getRuntimeContext().getMapState(new MapStateDescriptor<>("other-blocks", Integer.class, byte[].class));
      checksums = new HashMap<>();
    }

    @Override public void processElement(Long n, Context context, Collector<String> lines) throws Exception {
      long key = context.getCurrentKey();
      if (n < KEYS) writeBlocks(key);
      if (!checksums.containsKey(key)) checksums.put(key, readBlocks());
      String state = "value=" + addToTotal(n) + " list=" + addToList(n) + " map=" + addToMap(n) + " blocks=" + checksums.get(key);
      lines.collect("state " + n + " " + state.replace(",", ""));
      context.timerService().registerEventTimeTimer(n + KEYS);
    }

    @Override public void onTimer(long time, OnTimerContext context, Collector<String> lines) {
      lines.collect("timer " + (time - KEYS) + " key=" + context.getCurrentKey());
    }

    private String addToTotal(long n) throws Exception {
      Total now = total.value();
      if (now == null) now = new Total();
      now.count++;
      now.sum += n;
      total.update(now);
      return now.count + "/" + now.sum;
    }

    private List<Long> addToList(long n) throws Exception {
      list.add(n);
      List<Long> all = new ArrayList<>();
      list.get().forEach(all::add);
      if (all.size() > REMEMBERED) list.update(new ArrayList<>(all.subList(1, all.size())));
      return all;
    }

    private List<Long> addToMap(long n) throws Exception {
      Boxed boxed = new Boxed();
      boxed.number = n;
      map.put(n, boxed);
      Map<Long, Long> all = new TreeMap<>();
      map.entries().forEach(entry -> all.put(entry.getKey(), entry.getValue().number));
      map.remove(n - REMEMBERED * KEYS);
      return new ArrayList<>(all.values());
    }

    /** The blocks hold a xorshift sequence, which no compression makes smaller. */
    private void writeBlocks(long key) throws Exception {
      long x = key + 1;
      for (int i = 0; i < BLOCKS; i++) {
        ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
        while (block.hasRemaining()) {
          x ^= x << 13;
          x ^= x >>> 7;
          x ^= x << 17;
          block.putLong(x);
        }
        if (i == 0) firstBlock.update(block.array());
        else otherBlocks.put(i, block.array());
      }
    }

    private long readBlocks() throws Exception {
      CRC32 checksum = new CRC32();
      for (int i = 0; i < BLOCKS; i++) {
        byte[] block = i == 0 ? firstBlock.value() : otherBlocks.get(i);
        if (block != null) checksum.update(block);
      }
      return checksum.getValue();
    }
  }

  private static final class Windows extends ProcessWindowFunction<Long, String, Long, TimeWindow> {
    @Override public void process(Long key, Context context, Iterable<Long> numbers, Collector<String> lines) {
      for (long n : numbers) lines.collect("window " + n + " key=" + key + " start=" + context.window().getStart());
    }
  }
}
