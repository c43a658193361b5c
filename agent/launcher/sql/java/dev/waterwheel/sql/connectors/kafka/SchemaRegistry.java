package dev.waterwheel.sql.connectors.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.flink.shaded.jackson2.com.fasterxml.jackson.databind.ObjectMapper;

/** Reads schemas with the address and the login that the options of the format avro-confluent have. */
final class SchemaRegistry {
    private static final int MOST_BYTES = 1 << 20;

    private final Map<String, String> table;
    private final String prefix;
    private final Duration timeout;

    /** The prefix is that of the format's options. */
    SchemaRegistry(Map<String, String> table, String prefix, Duration timeout) {
        this.table = table;
        this.prefix = prefix;
        this.timeout = timeout;
    }

    /** Its errors quote nothing of the answer, and not the address, which can have a login. */
    String readSchema(long id) throws IOException {
        String urls = option("url").isEmpty() ? option("schema-registry.url") : option("url");
        if (!urls.matches("https?://.*")) {
            throw new IOException("set '" + prefix + "url' to the schema registry, as in https://registry:8081");
        }
        IOException failure = null;
        for (String url : urls.split(",")) {
            try {
                return readSchema(URI.create(url.strip().replaceFirst("/*$", "") + "/schemas/ids/" + id), id);
            } catch (RegistryRefusal e) {
                throw e;
            } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
                failure = new IOException("the schema registry at '" + prefix + "url' gives no answer ("
                        + e.getClass().getSimpleName() + "). Correct the address, or its certificates");
            }
        }
        throw failure;
    }

    private String readSchema(URI address, long id) throws IOException, GeneralSecurityException {
        HttpURLConnection call = (HttpURLConnection) address.toURL().openConnection();
        try {
            call.setConnectTimeout((int) timeout.toMillis());
            call.setReadTimeout((int) timeout.toMillis());
            call.setInstanceFollowRedirects(false);
            logIn(call, address);
            int status = call.getResponseCode();
            if (status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN) {
                throw new RegistryRefusal("the schema registry refuses the login. Correct '" + prefix
                        + "basic-auth.user-info' or '" + prefix + "bearer-auth.token'");
            } else if (status != HttpURLConnection.HTTP_OK) {
                throw new RegistryRefusal("the schema registry gives no schema with the id " + id + " (status " + status
                        + "). Correct '" + prefix + "url'");
            }
            try (InputStream answer = call.getInputStream()) {
                return new ObjectMapper()
                        .readTree(answer.readNBytes(MOST_BYTES))
                        .path("schema")
                        .asText();
            }
        } finally {
            call.disconnect();
        }
    }

    private void logIn(HttpURLConnection call, URI address) throws IOException, GeneralSecurityException {
        String user = address.getUserInfo() == null ? option("basic-auth.user-info") : address.getUserInfo();
        if (!user.isEmpty()) {
            call.setRequestProperty(
                    "Authorization", "Basic " + Base64.getEncoder().encodeToString(user.getBytes(UTF_8)));
        } else if (!option("bearer-auth.token").isEmpty()) {
            call.setRequestProperty("Authorization", "Bearer " + option("bearer-auth.token"));
        }
        KeyStore own = loadStore("ssl.keystore.");
        KeyStore trusted = loadStore("ssl.truststore.");
        if (call instanceof HttpsURLConnection && (own != null || trusted != null)) {
            KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            keys.init(own, option("ssl.keystore.password").toCharArray());
            TrustManagerFactory roots = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            roots.init(trusted);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), roots.getTrustManagers(), null);
            ((HttpsURLConnection) call).setSSLSocketFactory(context.getSocketFactory());
        }
    }

    /** Null: the options name none. */
    private KeyStore loadStore(String name) throws IOException, GeneralSecurityException {
        if (option(name + "location").isEmpty()) {
            return null;
        }
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        try (InputStream file = Files.newInputStream(Path.of(option(name + "location")))) {
            store.load(file, option(name + "password").toCharArray());
        }
        return store;
    }

    private String option(String key) {
        return table.getOrDefault(prefix + key, "");
    }

    /** The registry has answered, so no other address of it is asked. */
    private static final class RegistryRefusal extends IOException {
        private static final long serialVersionUID = 1;

        RegistryRefusal(String message) {
            super(message);
        }
    }
}
