package dev.waterwheel.launcher.connectors.kafka;

import static org.junit.jupiter.api.Assertions.assertSame;

import dev.waterwheel.internals.Classes;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Map;
import javax.security.auth.callback.CallbackHandler;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaSaslProviderTest {
    private static final String SECURITY = "org.apache.kafka.common.security.";

    @ParameterizedTest
    @CsvSource({
        "OAUTHBEARER, oauthbearer.OAuthBearerLoginModule, oauthbearer.internals.OAuthBearerSaslClientCallbackHandler",
        "SCRAM-SHA-256, scram.ScramLoginModule, authenticator.SaslClientCallbackHandler",
        "SCRAM-SHA-512, scram.ScramLoginModule, authenticator.SaslClientCallbackHandler"
    })
    void eachClassLoaderLogsInWithItsOwnClasses(String mechanism, String module, String handler) throws Exception {
        KafkaSaslProvider.install();
        URL[] jar = {Path.of(System.getProperty("kafka.client")).toUri().toURL()};
        for (int i = 0; i < 2; i++) {
            try (URLClassLoader loader = new URLClassLoader(jar)) {
                Classes.initialize(SECURITY + module, loader); // it registers Kafka's own provider
                CallbackHandler callbacks = (CallbackHandler) Classes.instantiate(SECURITY + handler, loader);

                SaslClient client =
                        Sasl.createSaslClient(new String[] {mechanism}, null, "kafka", "broker", Map.of(), callbacks);

                assertSame(loader, client.getClass().getClassLoader());
            }
        }
    }
}
