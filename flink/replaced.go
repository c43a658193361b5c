package flink

import (
	"fmt"
	"strings"
)

// ReplacedValues says in sentences which values that an agent chose end with a change of the spec, since that sets others.
func ReplacedValues(before, after Spec, heard Status) []string {
	var out []string
	for _, o := range heard.Overrides {
		value := after.Field(o.Field)
		if !before.Says(o.Field, o.Spec) || after.Says(o.Field, o.Spec) || after.Says(o.Field, o.Value) {
			continue
		}
		by := "the agent"
		for _, d := range heard.Decisions {
			if d.ID == o.Decision {
				by = ByText(d.By)
			}
		}
		out = append(out, fmt.Sprintf("%s: %s replaces %s, which %s had set.", FieldName(o.Field), valueText(value), valueText(o.Value), by))
	}
	return out
}

// ByText is who decided, in words.
func ByText(by string) string {
	switch by {
	case ByAutoscale:
		return "autoscaling"
	case ByMove:
		return "the last cluster"
	}
	return by
}

// FieldName is a field of the spec, or a setting of Flink, as tables show it.
func FieldName(field string) string {
	if key, is := SettingOf(field); is {
		return key
	}
	return strings.TrimPrefix(field, "spec.")
}

func valueText(value string) string {
	if value == "" {
		return "the default"
	}
	return value
}
