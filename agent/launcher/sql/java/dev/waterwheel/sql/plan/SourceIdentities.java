package dev.waterwheel.sql.plan;

import dev.waterwheel.sql.connectors.Connectors;
import dev.waterwheel.sql.connectors.Identity;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Notes in a plan which data each source reads. A later edit of the address then needs only the new one. */
public final class SourceIdentities {

    /** It includes the loading of the system's client, which takes seconds on a busy node. */
    private static final Duration FOR_CURRENT_ADDRESS = Duration.ofSeconds(20);

    /** An address that the job leaves is often gone. */
    private static final Duration FOR_OLD_ADDRESS = Duration.ofSeconds(5);

    private final Map<Map<String, String>, Identity> answers = new HashMap<>();
    private final Set<String> silent = new HashSet<>();

    public void identify(Matching matching, boolean checking) {
        for (int number = 0; number < matching.after.steps.size(); number++) {
            Plan.Step now = matching.after.steps.get(number);
            String key = Premises.findAddressKey(now);
            if (key.isEmpty()) {
                continue;
            }
            Plan.Step old = matching.predecessor(number);
            if (old != null && Premises.differs(Premises.OPTION + key, old, now)) {
                now.identity = ask(key, now.options, FOR_CURRENT_ADDRESS);
                if (old.identity == null && old.options != null) {
                    old.identity = ask(key, old.options, FOR_OLD_ADDRESS);
                }
            } else if (old != null && old.identity != null && !old.identity.parts.isEmpty()) {
                now.identity = old.identity;
            } else if (!checking) {
                now.identity = ask(key, now.options, FOR_CURRENT_ADDRESS);
            }
        }
    }

    /** Null: not known. */
    private Identity ask(String key, Map<String, String> options, Duration limit) {
        String address = options.get(key);
        if (address == null || silent.contains(address)) {
            return null;
        }
        Identity answer = answers.computeIfAbsent(
                options, table -> Connectors.findByAddress(key).askIdentity(table, limit));
        if (answer == null) {
            silent.add(address);
        }
        return answer;
    }
}
