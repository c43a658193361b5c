package store

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTheChartInstallsThisCRD(t *testing.T) {
	chart, err := os.ReadFile(filepath.Join("..", "..", "..", "charts", "waterwheel-agent", "files", "flinkjob-crd.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if string(chart) != string(CRD()) {
		t.Error("charts/waterwheel-agent/files/flinkjob-crd.yaml is not agent/kube/store/flinkjob-crd.yaml: copy it")
	}
}
