package flinkrest

import (
	"encoding/json"
	"errors"
	"strings"

	"github.com/waterwheel-io/waterwheel/flink"
	"github.com/waterwheel-io/waterwheel/flink/failure"
)

// keyClaims is the option by which the launcher learns of flink.Program.Claims. An older one ignores it, and starts the job.
const keyClaims = "waterwheel.claims"

// beforeOpenClaims is the end of the sentence in the launcher's ClaimsOpen.
const beforeOpenClaims = "when the agent has granted its claims: "

type claimAnswer struct {
	Option   string `json:"option"`
	Operator string `json:"operator"`
	Count    int64  `json:"count"`
	Address  int64  `json:"address"`
	Server   int64  `json:"server"`
	Process  int64  `json:"process"`
	Name     int64  `json:"name"`
	Exists   bool   `json:"exists"`
}

// claimsOf is nil for an answer without a list.
func claimsOf(all []claimAnswer) *flink.Claims {
	if all == nil {
		return nil
	}
	claims := &flink.Claims{}
	for _, a := range all[:min(len(all), flink.MaxClaims)] {
		claims.All = append(claims.All, flink.Claim{
			Option: flink.FindingText(failure.OneLine(a.Option)), Operator: failure.OneLine(a.Operator), Count: min(a.Count, flink.MaxClaimCount),
			Address: a.Address, Server: a.Server, Process: a.Process, Name: a.Name, Exists: a.Exists,
		})
	}
	return claims
}

// checkedClaims reads the claims from the answer of a check; nil: it has none.
func checkedClaims(answer string) *flink.Claims {
	var a struct {
		Claims []claimAnswer `json:"claims"`
	}
	if json.Unmarshal([]byte(answer), &a) != nil {
		return nil
	}
	return claimsOf(a.Claims)
}

// readOpenClaims reads the claims from the body of an error; nil: it has none.
func readOpenClaims(raw []byte) *flink.Claims {
	var body struct{ Errors []string }
	if json.Unmarshal(raw, &body) != nil {
		return nil
	}
	_, rest, found := strings.Cut(strings.Join(body.Errors, "\n"), beforeOpenClaims)
	var all []claimAnswer
	if !found || json.NewDecoder(strings.NewReader(rest)).Decode(&all) != nil {
		return nil
	}
	return claimsOf(all)
}

func openClaims(err error) *flink.Claims {
	if e, ok := errors.AsType[*answerError](err); ok {
		return e.openClaims
	}
	return nil
}
