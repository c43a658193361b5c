package dev.waterwheel.sql.connectors.kafka;

import dev.waterwheel.sql.plan.Matching;
import dev.waterwheel.sql.plan.Plan;
import dev.waterwheel.sql.plan.Premises;
import dev.waterwheel.sql.tree.Option;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Notes in a plan which Kafka each source reads. A later edit of the address then needs only the new one. */
public final class KafkaSources {

    /** It includes the loading of Kafka's client, which takes seconds on a busy node. */
    private static final Duration FOR_CURRENT_ADDRESS = Duration.ofSeconds(20);

    /** An address that the job leaves is often gone. */
    private static final Duration FOR_OLD_ADDRESS = Duration.ofSeconds(5);

    private final Map<Map<String, String>, KafkaIdentity> answers = new HashMap<>();
    private final Set<String> silent = new HashSet<>();

    public void identify(Matching matching, boolean checking) {
        for (int number = 0; number < matching.after.steps.size(); number++) {
            Plan.Step now = matching.after.steps.get(number);
            if (!now.premises.containsKey(Premises.BROKERS)) {
                continue;
            }
            Plan.Step old = matching.predecessor(number);
            if (old != null && !now.premises.get(Premises.BROKERS).equals(old.premises.get(Premises.BROKERS))) {
                now.kafka = ask(now.options, FOR_CURRENT_ADDRESS);
                if (old.kafka == null && old.options != null) {
                    old.kafka = ask(old.options, FOR_OLD_ADDRESS);
                }
            } else if (old != null && old.kafka != null && !old.kafka.topics.isEmpty()) {
                now.kafka = old.kafka;
            } else if (!checking) {
                now.kafka = ask(now.options, FOR_CURRENT_ADDRESS);
            }
        }
    }

    /** Null: not known. */
    private KafkaIdentity ask(Map<String, String> options, Duration limit) {
        String address = options.get(Option.BROKERS);
        if (address == null || silent.contains(address)) {
            return null;
        }
        KafkaIdentity answer = answers.computeIfAbsent(options, table -> KafkaIdentity.ask(table, limit));
        if (answer == null) {
            silent.add(address);
        }
        return answer;
    }
}
