//go:build e2e && kind

package suite

import (
	"fmt"
	"strings"
	"testing"

	"github.com/waterwheel-io/waterwheel/e2e/framework"
	"github.com/waterwheel-io/waterwheel/e2e/framework/kind"
)

const podSettings = `  env:
  - {name: API_KEY, secret: {name: own, key: token}}
  - {name: REGION, value: eu}
  logLevels: {org.apache.flink.runtime.checkpoint: DEBUG}
  files:
  - {path: rules/eu.json, content: "three"}
  - {path: ca.pem, secret: {name: own, key: ca.pem}}
  podTemplate:
    spec:
      volumes:
      - {name: trust, secret: {secretName: own, items: [{key: ca.pem, path: ca.pem}]}}
      containers:
      - name: flink
        volumeMounts: [{name: trust, mountPath: /etc/trust, readOnly: true}]
      - name: helper
        image: %q
        command: [sleep, infinity]
        resources: {limits: {cpu: 20m, memory: 32Mi}, requests: {cpu: 5m, memory: 16Mi}}
`

// A job has variables, files, options and a container of its own, and its jar in object storage. Once the cluster's
// owner forbids Secrets, an edit is refused and the job runs on.
func TestPodSettings(t *testing.T) {
	env := setup(t)
	job, cluster := env.NewJob("settings"), env.Clusters[0]
	kube.Kubectl(t, cluster, "create", "secret", "generic", "own", "--from-literal=token=s3cret of the tenant", "--from-literal=ca.pem=a certificate")
	t.Cleanup(func() { kube.Kubectl(t, cluster, "delete", "secret", "own") })
	job.Spec.JavaOptions = []string{"-Duser.timezone=Asia/Tokyo", "-Dregion=$(REGION)"}
	jar, sum := ledgerJar(t)
	job.Spec.Jar, job.Spec.SHA256, job.Spec.Extra = job.Output+"-jars/ledger.jar", sum, fmt.Sprintf(podSettings, kube.Flink.Ref)
	framework.Must(t, kube.Storage.Put(job.Spec.Jar, jar))
	before := job.Start(t).WaitCheckpoint(t)

	for _, role := range []framework.Role{framework.JobManager, framework.TaskManager} {
		pod := kube.Kubectl(t, cluster, "get", "pods", "-l", kind.Selector(job.FlinkUID, role), "-o", "jsonpath={.items[0].metadata.name}")
		seen := kube.Kubectl(t, cluster, "exec", pod, "-c", string(role), "--", "sh", "-c", `echo "key=$API_KEY"; echo "file=$(cat /etc/trust/ca.pem)"
			echo "rules=$(cat $WATERWHEEL_FILES/rules/eu.json)"; echo "ca=$(cat $WATERWHEEL_FILES/ca.pem)"; cat /proc/[0-9]*/cmdline | tr '\0' '\n'`)
		for _, want := range []string{"key=s3cret of the tenant", "file=a certificate", "rules=three", "ca=a certificate", "-Duser.timezone=Asia/Tokyo", "-Dregion=eu"} {
			if !strings.Contains(seen, want+"\n") {
				t.Errorf("the %s lacks %q", role, want)
			}
		}
		kube.Kubectl(t, cluster, "exec", pod, "-c", "helper", "--", "true")
		if role == framework.JobManager && !strings.Contains(kube.Kubectl(t, cluster, "logs", pod, "-c", "jobmanager"), "DEBUG org.apache.flink.runtime.checkpoint") {
			t.Error("the JobManager does not log checkpoints at DEBUG")
		}
	}

	allow := func(more ...string) {
		kube.UpgradeAgent(t, cluster, map[string]any{"jobs": map[string]any{"allow": append(more, "env", "configMaps", "javaOptions", "logLevels", "podTemplate")}})
	}
	t.Cleanup(func() { allow("secrets") })
	allow()
	job.Spec.Extra = strings.Replace(job.Spec.Extra, "REGION, value: eu", "REGION, value: us", 1)
	job.Apply(t)
	job.WaitWhy(t, "jobs.allow of the agent's chart lacks secrets")
	job.Refresh(t)
	job.CheckUndisturbed(t, before, 0)
	job.Delete(t, "cancel")
}
