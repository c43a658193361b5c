package choose

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/labels"
)

const maxSelector = 1024 // bytes

// Selector chooses jobs by their labels, as in Kubernetes. The zero value chooses all.
type Selector struct{ parsed labels.Selector }

// ParseSelector reads a selector. Its error says what would be right.
func ParseSelector(text string) (Selector, error) {
	if len(text) > maxSelector {
		return Selector{}, fmt.Errorf("must be at most %d bytes", maxSelector)
	}
	parsed, err := labels.Parse(text)
	if err != nil {
		return Selector{}, errors.New("must be a list such as team=ads,tier!=test,env in (prod,stage),canary,!old")
	}
	return Selector{parsed}, nil
}

// Empty reports whether the selector has no condition.
func (s Selector) Empty() bool { return s.parsed == nil || s.parsed.Empty() }

// Matches reports whether labels meet all conditions.
func (s Selector) Matches(have map[string]string) bool {
	return s.Empty() || s.parsed.Matches(labels.Set(have))
}
