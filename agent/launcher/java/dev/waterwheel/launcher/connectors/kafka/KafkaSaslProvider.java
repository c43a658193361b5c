package dev.waterwheel.launcher.connectors.kafka;

import dev.waterwheel.internals.Classes;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslClientFactory;
import javax.security.sasl.SaslException;

/**
 * Gives each of Kafka's clients the SASL mechanism of its own class loader. Kafka registers a mechanism once for the whole JVM, and
 * the first one refuses the logins of each other loader. A JobManager has one loader for main(), and another one for the job.
 */
public final class KafkaSaslProvider extends Provider {
    private static final long serialVersionUID = 1L;

    private static final String HANDLER = "auth.AuthenticateCallbackHandler";
    private static final String SCRAM = "scram.internals.ScramSaslClient$ScramSaslClientFactory";

    /** By mechanism. The names begin below Kafka's package for security, as that of the handler does. */
    private static final Map<String, String> FACTORIES = Map.of(
            "OAUTHBEARER", "oauthbearer.internals.OAuthBearerSaslClient$OAuthBearerSaslClientFactory",
            "SCRAM-SHA-256", SCRAM,
            "SCRAM-SHA-512", SCRAM);

    private KafkaSaslProvider() {
        super("Waterwheel-Kafka-SASL", "1", "Kafka's SASL mechanisms for each class loader");
        for (String mechanism : FACTORIES.keySet()) {
            putService(new Service(this, "SaslClientFactory", mechanism, Factory.class.getName(), null, null) {
                @Override
                public Object newInstance(Object unused) {
                    return new Factory(mechanism);
                }
            });
        }
    }

    /** Java asks providers in their order, so this must come before any of Kafka's classes is loaded. */
    public static void install() {
        Security.addProvider(new KafkaSaslProvider());
    }

    /** Kafka's interface for handlers, plain or shaded, as a class implements it. It returns null for the handler of another library. */
    private static Class<?> kafkasInterfaceOf(Class<?> handler) {
        Deque<Class<?>> types = new ArrayDeque<>(List.of(handler));
        while (!types.isEmpty()) {
            Class<?> type = types.pop();
            if (type.getName().endsWith("kafka.common.security." + HANDLER)) {
                return type;
            }
            types.addAll(List.of(type.getInterfaces()));
            if (type.getSuperclass() != null) {
                types.add(type.getSuperclass());
            }
        }
        return null;
    }

    private static final class Factory implements SaslClientFactory {
        private final String mechanism;

        Factory(String mechanism) {
            this.mechanism = mechanism;
        }

        /** After null, Java asks the next provider. */
        @Override
        public SaslClient createSaslClient(
                String[] mechanisms,
                String user,
                String protocol,
                String server,
                Map<String, ?> settings,
                CallbackHandler handler)
                throws SaslException {
            Class<?> kafkas = handler == null ? null : kafkasInterfaceOf(handler.getClass());
            if (kafkas == null) {
                return null;
            }
            String name = kafkas.getName().replace(HANDLER, FACTORIES.get(mechanism));
            SaslClientFactory factory;
            try {
                factory = (SaslClientFactory) Classes.instantiate(name, kafkas.getClassLoader());
            } catch (ReflectiveOperationException e) {
                return null; // a client with other classes keeps the provider that it registers
            }
            return factory.createSaslClient(mechanisms, user, protocol, server, settings, handler);
        }

        @Override
        public String[] getMechanismNames(Map<String, ?> settings) {
            return new String[] {mechanism};
        }
    }
}
