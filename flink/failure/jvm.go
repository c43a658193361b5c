package failure

// jvmRows are about options with which a JVM does not start. A secret, a pod template or the agent's environment can have them too.
var jvmRows = []Row{
	{
		ID:    "two-collectors",
		Texts: []string{"Multiple garbage collectors selected"},
		Kind:  Permanent,
		Sentence: "Java was given two garbage collectors; name only one, in spec.javaOptions, and remove the other from " +
			"JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS or _JAVA_OPTIONS",
	},
	{
		ID:    "heap-options",
		Texts: []string{"Initial heap size set to a larger value than the maximum heap size"},
		Kind:  Permanent,
		Sentence: "an option of Java contradicts the size of the heap; remove -Xms and -Xmx from _JAVA_OPTIONS, and set " +
			"spec.taskManager.memory or spec.jobManager.memory",
	},
}
