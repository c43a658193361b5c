package helptest

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Reference is a page in Markdown with the help of each command that is not hidden.
func Reference(root *cobra.Command) string {
	var blocks []string
	for _, c := range commandsFrom(root) {
		blocks = append(blocks, heading(c), description(cmp.Or(c.Long, c.Short+".")), usage(c), examples(c),
			flagTable("flag", c.LocalNonPersistentFlags()), flagTable("flag, also of its commands", c.PersistentFlags()))
		for _, g := range c.Groups() {
			blocks = append(blocks, commandTable(strings.TrimSuffix(g.Title, ":"), c, g.ID))
		}
		blocks = append(blocks, commandTable("command", c, ""))
	}
	return strings.Join(slices.DeleteFunc(blocks, func(block string) bool { return block == "" }), "\n")
}

// commandsFrom are c and all commands below it that are not hidden, each before its own.
func commandsFrom(c *cobra.Command) []*cobra.Command {
	all := []*cobra.Command{c}
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			all = append(all, commandsFrom(sub)...)
		}
	}
	return all
}

func heading(c *cobra.Command) string {
	return strings.Repeat("#", len(strings.Fields(c.CommandPath()))) + " " + c.CommandPath() + "\n"
}

// paragraph matches lines that are all indented, or none of which is.
var paragraph = regexp.MustCompile(`(?m)(^ .*\n)+|(^\S.*\n)+`)

// firstColumn matches the start of a line of a table that is not indented.
var firstColumn = regexp.MustCompile(`(?m)^\S+ {2}`)

// description keeps tables and indented lines as they are, because their columns are aligned.
func description(help string) string {
	paragraphs := paragraph.FindAllString(firstColumn.ReplaceAllString(help, "  $0")+"\n", -1)
	for i, p := range paragraphs {
		if strings.HasPrefix(p, " ") {
			paragraphs[i] = codeBlock("text", p)
		} else {
			paragraphs[i] = prose(p)
		}
	}
	return strings.Join(paragraphs, "\n")
}

func codeBlock(language, indented string) string {
	return "```" + language + strings.ReplaceAll("\n"+strings.TrimRight(indented, "\n"), "\n  ", "\n") + "\n```\n"
}

// usage is empty if it would only repeat the heading.
func usage(c *cobra.Command) string {
	_, arguments, has := strings.Cut(c.Use, " ")
	if !has {
		return ""
	}
	return fmt.Sprintf("Usage: `%s %s`\n", c.CommandPath(), arguments)
}

func examples(c *cobra.Command) string { return codeBlock("sh", c.Example) }

func flagTable(title string, flags *pflag.FlagSet) string {
	if !flags.HasAvailableFlags() {
		return ""
	}
	rows := []string{Row(title, "default", "meaning"), "|---|---|---|\n"}
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		value, meaning := pflag.UnquoteUsage(f)
		name := strings.TrimSpace("--" + f.Name + " " + value)
		if f.Shorthand != "" {
			name = "-" + f.Shorthand + ", " + name
		}
		rows = append(rows, Row("`"+name+"`", defaultOf(f), meaning))
	})
	return strings.Join(rows, "")
}

func defaultOf(f *pflag.Flag) string {
	switch {
	case f.Annotations[cobra.BashCompOneRequiredFlag] != nil:
		return "required"
	case slices.Contains([]string{"", "false", "0", "0s", "[]"}, f.DefValue):
		return ""
	}
	return "`" + f.DefValue + "`"
}

func commandTable(title string, parent *cobra.Command, groupID string) string {
	var rows strings.Builder
	for _, c := range parent.Commands() {
		if c.IsAvailableCommand() && c.GroupID == groupID {
			fmt.Fprintf(&rows, "| [`%s`](#%s) %s", c.Name(), strings.ReplaceAll(c.CommandPath(), " ", "-"), Row(c.Short))
		}
	}
	if rows.Len() == 0 {
		return ""
	}
	return Row(title, "purpose") + "|---|---|\n" + rows.String()
}
