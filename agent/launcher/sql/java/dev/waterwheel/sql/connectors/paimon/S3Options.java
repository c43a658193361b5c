package dev.waterwheel.sql.connectors.paimon;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A catalog's own options for S3. Only the library paimon-s3 reads them. Without it, Paimon silently takes Flink's file system,
 * which has the server and the login of Flink's configuration, or else Amazon's address.
 */
final class S3Options {
    private static final String PREFIX = "s3.";
    private static final String ENDPOINT = PREFIX + "endpoint";
    private static final String LOADER = "org/apache/paimon/s3/S3Loader.class";
    private static final int MOST_NAMED = 5;

    private S3Options() {}

    static boolean isReadByPaimon(Map<String, String> options, ClassLoader classes) {
        return options.getOrDefault("warehouse", "").startsWith("s3://") && classes.getResource(LOADER) != null;
    }

    /** Takes a catalog that uses Flink's file system. The answer has no value of an option, since that can be a secret. */
    static String findFault(Map<String, String> options, Map<String, String> ofFlink, boolean isNewScript) {
        List<String> ignored = options.keySet().stream()
                .filter(key ->
                        key.startsWith(PREFIX) && findValues(key, ofFlink).noneMatch(options.get(key)::equals))
                .sorted()
                .collect(Collectors.toList());
        boolean isOnS3 = options.getOrDefault("warehouse", "").matches("s3[ap]?://.*");
        boolean missesServer = fallsBackToAmazon(options, ofFlink);
        if (!isOnS3 || ignored.isEmpty() || !isNewScript && !missesServer) {
            return "";
        }
        String named = ignored.stream().limit(MOST_NAMED).collect(Collectors.joining(", "));
        return "Paimon would ignore its options " + named + (ignored.size() > MOST_NAMED ? " and more" : "")
                + (missesServer ? ", and ask Amazon's S3" : "")
                + ". Move them to spec.flinkConfiguration, under the same names; they then also hold for state on S3."
                + " Or, up to Flink 2.1 and with s3://, add paimon-s3 to spec.connectors";
    }

    private static boolean fallsBackToAmazon(Map<String, String> options, Map<String, String> ofFlink) {
        boolean namesOtherServer =
                options.containsKey(ENDPOINT) && !options.get(ENDPOINT).contains(".amazonaws.com");
        return namesOtherServer && findValues(ENDPOINT, ofFlink).findAny().isEmpty();
    }

    /** Flink's plugins take an option under several prefixes, and with dots or dashes between its words. */
    private static Stream<String> findValues(String key, Map<String, String> ofFlink) {
        return ofFlink.keySet().stream()
                .filter(other -> normalize(other).equals(normalize(key)))
                .map(ofFlink::get);
    }

    private static String normalize(String key) {
        return key.replaceFirst("^(fs\\.s3a|s3a|presto\\.s3)\\.", PREFIX).replace('-', '.');
    }
}
