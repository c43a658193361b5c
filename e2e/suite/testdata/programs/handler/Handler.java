package vendor;

import java.util.List;
import java.util.Map;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;

/** A login that was compiled against Kafka's plain names. It takes the password from an option that Kafka does not know. */
public class Handler implements AuthenticateCallbackHandler {
    private Map<String, ?> options;

    @Override
    public void configure(Map<String, ?> config, String mechanism, List<AppConfigurationEntry> entries) {
        options = entries.get(0).getOptions();
    }

    @Override
    public void handle(Callback[] callbacks) {
        for (Callback callback : callbacks) {
            if (callback instanceof NameCallback) {
                ((NameCallback) callback).setName((String) options.get("username"));
            } else if (callback instanceof PasswordCallback) {
                ((PasswordCallback) callback).setPassword(((String) options.get("vendor_password")).toCharArray());
            }
        }
    }

    @Override
    public void close() {}
}
