package config

import "strings"

const textLayout = "appender.console.layout.pattern = %d{yyyy-MM-dd HH:mm:ss,SSS} %-5p %-60c %x - %m%n\n"

// jsonLayout is a pattern, because Flink has the jar of Log4j's JSON layout only since 2.1. Package joblog reads its keys in this
// order. Without %replace, Log4j puts a space before the exception.
const jsonLayout = `appender.console.layout.charset = UTF-8
appender.console.layout.alwaysWriteExceptions = false
appender.console.layout.pattern = {"timestamp":"%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX}","level":"%p","logger":"%enc{%c}{JSON}",` +
	`"thread":"%enc{%t}{JSON}","message":"%enc{%m}{JSON}"%notEmpty{,"exception":"%enc{%replace{%ex}{^ }{}}{JSON}"}}%n
`

// log4j is the log configuration of a pod. Its termination message is always text.
func (k *Kubernetes) log4j() string {
	if k.JSONLogs {
		return strings.Replace(log4jConsole, textLayout, jsonLayout, 1)
	}
	return log4jConsole
}
