package shop;

import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.stereotype.Component;
import org.springframework.util.StringUtils;

/** Writes a property of its application to the file that its argument names. Its TaskManager needs a nested jar for that. */
@SpringBootApplication
public class Booted {
    @Component
    static class Scanned {}

    public static void main(String[] args) throws Exception {
        var context = SpringApplication.run(Booted.class);
        context.getBean(Scanned.class);
        String out = args[0];
        StreamExecutionEnvironment env = StreamExecutionEnvironment.getExecutionEnvironment();
        env.fromData(context.getEnvironment().getProperty("shop.name"))
                .map(name -> Files.writeString(Path.of(out), StringUtils.capitalize(name)).toString())
                .print();
        env.executeAsync();
    }
}
