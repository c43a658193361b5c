import java.util.Properties;

/** Creates Kafka's admin client, which fetches its OAuth token at once. Takes the brokers and the token endpoint. */
public class KafkaLogin {
    private static final String SHADING = "org.apache.flink.kafka.shaded.";

    public static void main(String[] args) throws Exception {
        boolean isShaded = ClassLoader.getSystemResource(SHADING.replace('.', '/') + "org/apache/kafka/clients/admin/Admin.class") != null;
        String kafka = (isShaded ? SHADING : "") + "org.apache.kafka.";
        String oauth = kafka + "common.security.oauthbearer.OAuthBearer";
        Properties settings = new Properties();
        settings.put("bootstrap.servers", args[0]);
        settings.put("security.protocol", "SASL_PLAINTEXT");
        settings.put("sasl.mechanism", "OAUTHBEARER");
        settings.put("sasl.oauthbearer.token.endpoint.url", args[1]);
        settings.put("sasl.login.callback.handler.class", oauth + "LoginCallbackHandler");
        settings.put("sasl.jaas.config", oauth + "LoginModule required clientId=\"job\" clientSecret=\"only-for-tests\";");
        Object admin = Class.forName(kafka + "clients.admin.Admin").getMethod("create", Properties.class).invoke(null, settings);
        ((AutoCloseable) admin).close();
    }
}
