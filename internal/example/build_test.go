package example

import (
	"bytes"
	"testing"
)

func TestTheMainClassIsInTheSource(t *testing.T) {
	java, err := source.ReadFile("Ledger.java")
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Contains(java, []byte("package dev.waterwheel.e2e;")) || !bytes.Contains(java, []byte("class Ledger ")) {
		t.Errorf("%s is not what the source declares", MainClass)
	}
}
