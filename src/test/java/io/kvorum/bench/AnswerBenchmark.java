package io.kvorum.bench;

import io.kvorum.request.AnswerJson;
import io.kvorum.request.QuorumResult;
import io.kvorum.request.ReadAnswer;
import io.kvorum.request.WriteAnswer;
import io.kvorum.version.ContextToken;
import io.kvorum.version.Record;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** What a client is answered, put into words. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class AnswerBenchmark {
    private static final QuorumResult EVIDENCE = new QuorumResult(3, 2, 2, List.of("node1", "node2"), true);

    private final Record record = Samples.record("user:1000042", Samples.value("text", 100));
    private final ReadAnswer read = new ReadAnswer(record.key(), record.versioned(), EVIDENCE);
    private final WriteAnswer written =
            new WriteAnswer(record.key(), record.versioned(), record.versioned().maxTimestamp(), EVIDENCE);
    private final String token = token();

    @Benchmark
    public String token() {
        return ContextToken.of(record.versioned()).encode(record.key());
    }

    @Benchmark
    public byte[] found() {
        return AnswerJson.found(read, token);
    }

    @Benchmark
    public byte[] written() {
        return AnswerJson.written(written, token, false);
    }
}
