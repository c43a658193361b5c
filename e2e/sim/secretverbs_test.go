package sim_test

import (
	"fmt"
	"strings"
	"time"

	"github.com/waterwheel-io/waterwheel/flink"
)

const setPassword = "secret set password"

var secretVerbs = []verb{
	{3, func(s *scenario) { s.setPassword() }},
	{1, func(s *scenario) { s.leave(); s.waitAMoment(); s.setPassword() }},
	{2, func(s *scenario) { s.edit(usePassword) }},
	{1, func(s *scenario) { s.edit(func(spec *flink.Spec) { spec.Env = nil }) }},
	{1, (*scenario).deleteSecret},
}

// password is what the user knows of the job's secret.
type password struct {
	values int
	newest string          // empty: not known
	closed map[string]bool // clusters that have joined since it was set

	closedAtBackup map[string]bool
}

func (p *password) closedTo(cluster string) {
	if p.closed != nil {
		p.closed[cluster] = true
	}
}

func usePassword(spec *flink.Spec) {
	spec.Env = []flink.Variable{{Name: "PASSWORD", Sealed: "password"}}
}

func (s *scenario) setPassword() (string, int) {
	s.password.values++
	value := fmt.Sprint("value-", s.password.values)
	s.log("$ waterwheel %s  # %s", setPassword, value)
	out, code := s.execute(value, strings.Fields(setPassword), false)
	if code == 0 {
		s.password.newest, s.password.closed = value, map[string]bool{}
	}
	return out, code
}

// deleteSecret deletes the job's secret, which the hub must refuse while any version needs it, or one that no job has.
func (s *scenario) deleteSecret() {
	name := pick(s, "password", "unused")
	if name == "unused" {
		s.execute("value", []string{"secret", "set", name}, false)
	}
	s.run("secret delete %s", name)
}

// sealingIfAsked runs a command. If the answer is to set the secret first, the user does so, and that must help.
func (s *scenario) sealingIfAsked(line string, command func() (string, int)) (out string, code int) {
	isAsked := func() bool {
		out, code = command()
		isRefused := code != 0 || strings.HasPrefix(line, "failover") // that lists the jobs that stay
		return isRefused && strings.Contains(out, "`waterwheel "+setPassword)
	}
	if !isAsked() {
		return out, code
	}
	s.obey(setPassword, out)
	for _, pause := range []time.Duration{0, 2 * settle} { // the job may have to restart with the new value first
		if s.wait(pause); !isAsked() {
			return out, code
		}
	}
	s.breaks(wayOut, "the advice `waterwheel %s` does not help `waterwheel %s`", setPassword, line)
	return out, code
}

// lacksPassword reports whether the job is to run in a cluster for which nobody has sealed its secret. Only a person has the value.
func (s *scenario) lacksPassword() bool {
	cluster := s.holder()
	if s.isLost() {
		cluster = s.job.GetStatus().GetMove().GetTo()
	}
	settled := s.settledLast() // an edit can add the secret to the last good program
	return s.password.closed[cluster] && len(s.spec().SecretNames())+len(s.good[0].SecretNames())+len(settled.SecretNames()) > 0
}

// checkPassword is called when the job runs its newest edit.
func (s *scenario) checkPassword() {
	got, want := s.member(s.holder()).Place.Secrets(jobName).Variables["PASSWORD"], s.password.newest
	if len(s.spec().SecretNames()) > 0 && want != "" && got != want {
		s.breaks(newestSecret, "it has %q, not %q", got, want)
	}
}
