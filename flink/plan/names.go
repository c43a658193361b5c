package plan

import (
	"encoding/json"
	"fmt"
)

// Text is all that is remembered but what was said, as text. A file that it names may be needed: nobody deletes that.
func (m Memory) Text() string {
	m.Said, m.History.Intents = Said{}, nil
	text, err := json.Marshal(m)
	if err != nil {
		panic(fmt.Sprintf("plan: a memory without text: %v", err)) // it is stored as JSON too
	}
	return string(text)
}
