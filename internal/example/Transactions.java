package dev.waterwheel.e2e;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.UUID;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.functions.sink.v2.DiscardingSink;

/**
 * A sink that writes nowhere, with one transaction a checkpoint. If it is fenced, it treats the transactions of another run
 * as Kafka's sink does when the broker has given them up: it drops them with a known reason, and the job goes on.
 *
 * It extends a sink of Flink only because the method that creates a writer differs between Flink 1 and 2.
 */
final class Transactions extends DiscardingSink<String> implements SupportsCommitter<String> {
  private static final String RUN = UUID.randomUUID().toString();
  private final boolean fenced;

  Transactions(boolean fenced) { this.fenced = fenced; }

  @Override public CommittingSinkWriter<String, String> createWriter(WriterInitContext context) { return new Writer(); }

  @Override public Committer<String> createCommitter(CommitterInitContext context) { return new Commits(fenced); }

  @Override public SimpleVersionedSerializer<String> getCommittableSerializer() { return new Text(); }

  private static final class Writer implements CommittingSinkWriter<String, String> {
    @Override public void write(String line, Context context) {}

    @Override public void flush(boolean end) {}

    @Override public Collection<String> prepareCommit() { return Collections.singletonList(RUN); }

    @Override public void close() {}
  }

  private static final class Commits implements Committer<String> {
    private final boolean fenced;

    Commits(boolean fenced) { this.fenced = fenced; }

    @Override public void commit(Collection<CommitRequest<String>> requests) {
      for (CommitRequest<String> r : requests) {
        if (fenced && !r.getCommittable().equals(RUN)) r.signalFailedWithKnownReason(new IllegalStateException("fenced"));
      }
    }

    @Override public void close() {}
  }

  private static final class Text implements SimpleVersionedSerializer<String> {
    @Override public int getVersion() { return 1; }

    @Override public byte[] serialize(String text) { return text.getBytes(StandardCharsets.UTF_8); }

    @Override public String deserialize(int version, byte[] text) { return new String(text, StandardCharsets.UTF_8); }
  }
}
