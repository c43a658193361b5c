package failure

import (
	"slices"
	"strings"
)

// cannotLink begins the message of the launcher's Misfit.
const cannotLink = "Waterwheel's launcher cannot link to "

// misfitRow comes before all rows that blame the job's jar for a missing class or member.
var misfitRow = Row{
	ID:    "launcher-misfit",
	Texts: []string{cannotLink},
	Kind:  Permanent,
	Sentence: "Waterwheel's launcher does not fit this build of Flink or of a connector; " +
		"run a tested patch of Flink (spec.image, or the cluster's default) with the connectors of spec.connectors, or upgrade the agent",
}

// OfLauncher reports whether our own Java code is to blame, which does not fit the Flink that runs it.
func (v Verdict) OfLauncher() bool { return v.ID == misfitRow.ID }

var ourPackages = []string{"dev.waterwheel.launcher.", "dev.waterwheel.internals.", "dev.waterwheel.sql."}

// brokenLink finds a linkage error of our own classes in a stack text, and says it as the launcher's Misfit does. Only the
// frames tell it from one of the program, and a Cause does not keep them. So it is also found in runs of older launchers.
func brokenLink(text string) (Link, bool) {
	if !strings.Contains(text, "waterwheel") {
		return Link{}, false
	}
	for _, t := range throwables(text) {
		l, _ := unwrap(parseLink(strings.TrimPrefix(strings.Join(t.head, "\n"), "Caused by: ")))
		if isOurBrokenLink(l, t.frames) {
			if !strings.HasPrefix(l.Message, cannotLink) {
				l.Message = OneLine(cannotLink + l.Message)
			}
			return l, true
		}
	}
	return Link{}, false
}

func isOurBrokenLink(l Link, frames []string) bool {
	switch strings.TrimPrefix(l.Class, "java.lang.") {
	case "NoSuchMethodError", "NoSuchFieldError", "IllegalAccessError", "InstantiationError":
		return isOurClass(linkingClass(frames))
	case "NoClassDefFoundError", "IncompatibleClassChangeError":
		// Our code also loads the program's classes by name, and calls its objects.
		isOfProgram := strings.HasPrefix(l.Message, "Could not initialize") || strings.Contains(l.Message, "does not implement")
		return !isOfProgram && isOurClass(linkingClass(frames))
	case "AbstractMethodError":
		return isOurClass(strings.TrimPrefix(l.Message, "Receiver class "))
	case "VerifyError":
		_, location, _ := strings.Cut(l.Message, "Location: ")
		return isOurClass(strings.ReplaceAll(location, "/", "."))
	}
	return false
}

// linkingClass is the first frame that is not the JVM's own work on a link.
func linkingClass(frames []string) string {
	for _, line := range frames {
		frame, _, _ := strings.Cut(strings.TrimPrefix(strings.TrimSpace(line), "at "), "(")
		frame = frame[strings.LastIndex(frame, "/")+1:] // after the module
		isOfJVM := matchesText([]string{"ClassLoader", "java.lang.invoke.", "java.security."}, frame)
		if isOurClass(frame) || !isOfJVM {
			return frame
		}
	}
	return ""
}

// isOurClass leaves out the class that only loads what a job names, such as a driver.
func isOurClass(name string) bool {
	isOurs := slices.ContainsFunc(ourPackages, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
	return isOurs && !strings.Contains(name, ".internals.Classes.")
}
