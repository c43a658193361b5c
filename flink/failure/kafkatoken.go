package failure

// tokenURLRow is a limit of Kafka's client since its version 4. Its message names the property, which is shaded as the client is.
var tokenURLRow = Row{
	ID: "kafka-token-url", Texts: []string{"The URL cannot be accessed due to restrictions"}, Kind: Permanent,
	Sentence: "Kafka's client calls an OAuth token endpoint only if a system property lists it; add to spec.javaOptions " +
		"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls=URL and -Dorg.apache.flink.kafka.shaded.org.apache.kafka.sasl.oauthbearer.allowed.urls=URL",
}
