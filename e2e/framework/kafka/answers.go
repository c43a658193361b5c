package kafka

import (
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"strconv"
)

// answers compares the output of one read of a Ballast with what each key must hold.
type answers struct {
	Report

	readID     int
	seen       []bool
	firstWrong string
}

func newAnswers(readID, keys int) *answers {
	return &answers{Sent: int64(keys), Missing: int64(keys), readID: readID, seen: make([]bool, keys)}
}

func (a *answers) add(row []byte) {
	var r struct {
		ID, ReadID   int
		Nth, Touched int64
		Digest       string
	}
	switch err := json.Unmarshal(row, &r); {
	case err != nil || r.ID < 0 || r.ID >= len(a.seen):
		a.addWrong(row)
	case r.ReadID != a.readID:
	case a.seen[r.ID]:
		a.Duplicate++
	default:
		a.seen[r.ID] = true
		a.Missing--
		if r.Touched != r.Nth || r.Digest != digestOf(r.ID) {
			a.addWrong(row)
		}
	}
}

func (a *answers) addWrong(row []byte) {
	if a.Wrong++; a.Wrong == 1 {
		a.firstWrong = string(row)
	}
}

// digestOf computes what ballastInsert does.
func digestOf(id int) string {
	value := make([]byte, 0, 1<<20/keysPerMiB)
	for i := range hashesPerValue {
		hash := sha512.Sum512([]byte(strconv.Itoa(id*hashesPerValue + i)))
		value = hex.AppendEncode(value, hash[:])
	}
	digest := sha256.Sum256(value)
	return hex.EncodeToString(digest[:])
}
