package dev

import (
	"github.com/waterwheel-io/waterwheel/internal/shell"
)

// CommandLine is `waterwheel dev …` for the world in a directory, to be pasted into a shell.
func CommandLine(dir string, args ...string) string { return layout(dir).command(args...) }

// command is CommandLine for this world.
func (l layout) command(args ...string) string {
	words := append([]string{"waterwheel", "dev"}, args...)
	if !l.isDefault() {
		words = append(words, "--dir", string(l))
	}

	return shell.Line(words...)
}

// whatNext prints what to type now; current says that the waterwheel command uses this world already.
func (d dev) whatNext(p *progress, w world, current bool) {
	first := w.Clusters[0].Name
	p.line("")
	p.line("The hub and the agents of %s are running. Put your jars into %s", names(w.Clusters), shell.Word(d.at.usrlib()))
	p.line("")
	p.line("Use them:")
	for _, command := range d.use(current) {
		p.line("  %s", command)
	}
	if w.Kafka != nil {
		p.line("Run a pipeline on Kafka, and see its rows:")
		for _, command := range KafkaCommands(string(d.at)) {
			p.line("  %s", command)
		}
	}
	p.line("Learn to try, test, apply and move a job: docs/tutorial.md")
	p.line("See the jobs in a browser:")
	p.line("  waterwheel console")
	p.line("Cut the agent of %s off the hub, and connect it again:", first)
	p.line("  %s", d.at.command("cut", first))
	p.line("  %s", d.at.command("heal", first))
	p.line("Stop everything; jobs continue from their state after the next `up`:")
	p.line("  %s", d.at.command("down"))
}

// use are the first commands, in order.
func (d dev) use(current bool) []string {
	var out []string
	if path := shell.Finding(d.bin.cli); path != "" {
		out = append(out, path)
	}
	switch {
	case current:
	case d.at.isDefault():
		out = append(out, shell.Line("waterwheel", "config", "use-context", userContext))
	default:
		out = append(out, shell.Export(configVariable, d.at.context()))
	}
	out = append(out, "waterwheel get clusters")
	if isFile(d.at.example()) {
		out = append(out, shell.Line("waterwheel", "apply", "-f", d.at.example(), "--wait"), "waterwheel describe job example")
	}

	return append(out, d.at.command("status"))
}
