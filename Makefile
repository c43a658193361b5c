# Waterwheel. `make help` lists what there is; what a target needs, it fetches and caches.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

# Without cgo, as the product is built, each package is compiled once for all programs.
export CGO_ENABLED := 0

LONG_VERSIONS := $(or $(VERSION),1.20.5 2.3.0)
FLINKS := $(sort $(patsubst flink/option/flink-%.txt,%,$(wildcard flink/option/flink-*.txt)))
ALL_VERSIONS := $(or $(VERSION),$(FLINKS))
VERSION ?= 2.3.0
MODULES := . e2e/bench/peers e2e/offline/node
BUF := go tool -modfile=.ci/tools/buf.mod buf
GOFUMPT := go tool -modfile=.ci/tools/dev.mod gofumpt
MVN := MAVEN_OPTS='-XX:TieredStopAtLevel=1 -XX:+UseSerialGC' mvn -B -ntp -f agent/launcher/pom.xml
LINT := go tool -modfile=.ci/tools/lint.mod golangci-lint
# COUNTED shortens what `go build -v` says to a line for every 50 packages. A line with a space is an error or a download.
COUNTED := { n=0; while read -r p; do if [[ $$p == *" "* ]]; then echo "$$p"; elif ((++n % 50 == 0)); then echo "$$SECONDS s  compiled $$n packages, last $$p"; fi; done; }

# The go command gives up at the first download that fails, and keeps what it has.
RETRY := retry() { "$$@" || { sleep 5; "$$@"; } || { sleep 30; "$$@"; }; }; retry

##@ Try it

.PHONY: demo
demo: need-flink bin/demo ## start a hub, two agents and a Flink job, and show how they recover from failures
	@exec bin/demo

.PHONY: demo-down
demo-down: ## stop the demo
	@go build -o bin/ ./cmd/...
	bin/waterwheel dev down

.PHONY: demo-kind
demo-kind: need-docker-flink bin/demo ## a hub, two agents and a job in three Kubernetes clusters on this machine
	@exec bin/demo kind

.PHONY: demo-kind-down
demo-kind-down: bin/demo ## remove these clusters
	@bin/demo kind-down

.PHONY: bin/demo
bin/demo:
	@go build -v -o $@ ./e2e/demo 2>&1 | $(COUNTED)

need-%:
	@.ci/require $(subst -, ,$*)

##@ Build

.PHONY: build
build: ## build the programs into bin/
	go build -trimpath -ldflags '-X main.version=$(RELEASE:v%=%)' -o bin/ ./cmd/...

.PHONY: images
images: ## build and push the images of hub and agent; REGISTRY=registry.example.org/waterwheel
	@go run ./internal/tools/release images -registry '$(REGISTRY)' -version '$(RELEASE)' -arch '$(ARCH)'

.PHONY: package
package: ## build a release into dist/: programs, charts, images, and lists of their contents; ARCH=amd64 SYSTEMS=linux
	go run ./internal/tools/release package -version '$(RELEASE)' -arch '$(ARCH)' -systems '$(SYSTEMS)' -out dist

.PHONY: publish
publish: ## push and sign the images and charts of dist/; REGISTRY=… KEY=cosign.key
	@go run ./internal/tools/release publish -registry '$(REGISTRY)' -version '$(RELEASE)' -key '$(KEY)' -from dist

.PHONY: channel
channel: ## move a channel to a published release; CHANNEL=early REGISTRY=… PUBLIC_KEY=cosign.pub
	@go run ./internal/tools/release channel -registry '$(REGISTRY)' -version '$(RELEASE)' -channel '$(CHANNEL)' -public-key '$(PUBLIC_KEY)'

.PHONY: version
version: ## set the number of the release in programs, charts and manual; RELEASE=1.2.0
	@[[ '$(RELEASE)' =~ ^[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$$ ]] || { echo 'RELEASE "$(RELEASE)": must be a number such as 1.2.0 or 1.2.0-rc.1' >&2; exit 1; }
	perl -pi -e 's/^(const Release = "|version: |appVersion: "|This manual describes release )\K[\w.-]*\w/$(RELEASE)/' internal/build/version.go charts/*/Chart.yaml docs/operations/versions.md

.PHONY: generate
generate: proto-plugins console ## Go code, OpenAPI and descriptions of fields from proto/, the launcher's jar, the console's pages, and docs/reference
	$(BUF) generate
	go run ./internal/tools/generate launcher
	go test ./internal/cli -run Comments -update
	go test ./cmd/... -run Reference -update

WEB := hub/console/web
$(WEB)/node_modules/.package-lock.json: $(WEB)/package-lock.json | need-node
	@cd $(WEB); $(RETRY) npm ci --prefer-offline

.PHONY: console console-types
console: console-types ## build the console's pages into hub/console/dist
	node $(WEB)/build.mjs

console-types: $(WEB)/node_modules/.package-lock.json
	@$(BUF) generate --template $(WEB)/buf.gen.yaml

# Built one after another: buf would have their common packages compiled several times.
.PHONY: proto-plugins
proto-plugins:
	@for p in protoc-gen-go protoc-gen-go-grpc protoc-gen-connect-go; do go tool -n -modfile=.ci/tools/gen.mod $$p >/dev/null; done

.PHONY: options
options: ## list the options of each supported Flink version, for flink/option; CHECK=-check only compares
	go run ./internal/tools/generate options $(CHECK)

.PHONY: api-baseline
api-baseline: ## at a release: save the current protobuf and Go API for compatibility checks
	$(BUF) build -o proto/waterwheel.binpb
	go run ./internal/tools/apicheck -save .

.PHONY: fmt
fmt: fmt-java $(WEB)/node_modules/.package-lock.json ## format Go, Java, proto and the console
	git ls-files '*.go' ':!proto/gen' | xargs $(GOFUMPT) -w
	$(BUF) format -w
	cd $(WEB) && node_modules/.bin/biome check --write

.PHONY: fmt-java
fmt-java: need-maven
	@$(MVN) -q spotless:apply

##@ Test

GOTESTSUM := go tool -modfile=.ci/tools/dev.mod gotestsum --format-hide-empty-pkg
# Property tests do a few checks from a fixed seed; `make explore` does many from random ones. The linter has run vet.
# Compiler and tests spend much of their time on garbage, unless they may use more memory.
GOTEST := GOGC=400 RAPID_SEED=$(or $(RAPID_SEED),20261124) RAPID_CHECKS=$(or $(RAPID_CHECKS),50) $(GOTESTSUM) -- -vet=off -timeout 30m -p 4
GOTEST_RACE = $(if $(shell command -v $${CC:-gcc}),CGO_ENABLED=1 GORACE=atexit_sleep_ms=0 $(GOTEST) -race,$(GOTEST))
# RACED are the packages in which goroutines meet. `make e2e` has those of Kubernetes.
RACED := /(hub(/.*)?|agent/(act|disk|enrol|figures|flinkrest|observe|process|reconcile|records|session|share|snapshots|tuner)|internal/(dev.*|feed|identity|telemetry|workload)|e2e/protocol)$$
SUITE := $(GOTESTSUM) --format standard-verbose -- ./e2e/suite -vet=off -count=1 -timeout 1h -parallel 3 -flink $(VERSION) $(if $(SEED),-seed $(SEED)) $(if $(SHARD),-shard $(SHARD))
# STEPS makes each of its arguments, also after one has failed, and ends with a table.
STEPS := steps() { for s; do echo "==== make $$s"; t=$$SECONDS r=ok; $(MAKE) $$s || r=FAILED; rows+=($$r $$((SECONDS - t)) "$$s"); done; printf '%-6s %5d s  make %s\n' "$${rows[@]}"; [[ $${rows[*]} != *FAILED* ]]; }; steps

.PHONY: test
test: need-flink-tests-maven-kafka-node ## linters, all packages, a job on real Flink, the console; needs no root and no Docker
	@$(STEPS) modules test-unit test-java-cached test-flink-quick test-console-quick $(CHECKS)

.PHONY: e2e
e2e: need-docker-flink-tests ## tests against a real API server, and Helm with real Flink on kind; needs Docker
	@$(STEPS) test-apiserver test-kind

# A scenario is in the part that matches its name, or else in host-jobs and kind-jobs.
MOVES := Failover|Move
FAULTS := Partition|Recovery|Random|$(MOVES)
STATE := Rescale|SQL|Snapshots|ACutOff|RunningVersion|Program|Patch|History
TUNING := Healing|Scaling
KAFKA := Kafka|Connectors
STATUS := KafkaStatus|KafkaMetrics|KafkaScaling|Alerts
CLUSTER := Kubectl|Outage|JobManager|Why
INSTALL := Helm|Certificates|Pod
REPLICAS := Replicas
FENCE := Fence
NODES := Nodes
FLEET := Fleet
STRICT := Strict
BUCKET := Bucket
COPIES := Copy
MEMORY := FullCache
scenarios.host-jobs := -tags e2e -skip '^Test($(FAULTS)|$(STATE)|$(TUNING)|$(KAFKA)|$(STATUS)|$(REPLICAS)|$(FENCE)|$(BUCKET)|$(COPIES)|FlinkVersion|Tutorials|Blind|Pairs|ReplayOracle|Soak|FromLastRelease)'
scenarios.host-state := -tags e2e -run '^Test($(STATE))'
scenarios.host-faults := -tags e2e -run '^Test($(FAULTS))'
scenarios.host-tuning := -tags e2e -run '^Test($(TUNING))' -parallel 4
scenarios.host-kafka := -tags e2e -run '^Test($(KAFKA))' -skip '^Test($(STATUS))'
scenarios.host-status := -tags e2e -run '^Test($(STATUS))'
scenarios.host-replicas := -tags e2e -run '^Test($(REPLICAS))'
scenarios.host-fence := -tags e2e -run '^Test($(FENCE))'
scenarios.host-bucket := -tags e2e -run '^Test($(BUCKET))'
scenarios.host-copies := -tags e2e -run '^Test($(COPIES))'
scenarios.host-blind-copies := -tags e2e -run '^TestBlindCopy$$' -timeout 4h -parallel 2 -rounds $(or $(COUNT),48)
scenarios.host-tutorials := -tags e2e -run '^TestTutorials'
scenarios.host-blind := -tags e2e -run '^TestBlind$$' -timeout 4h $(if $(COUNT),-rounds $(COUNT))
scenarios.host-replays = -tags e2e -run '^TestReplayOracle$$' -oracle "-Doracle.cases=$(or $(COUNT),1000) -Doracle.seed=$(or $(SEED),$$((16#$$(git rev-parse --short=8 HEAD)))) $(FLAGS)"
scenarios.host-pairs := -tags e2e -run '^TestPairs$$' -timeout 2h -parallel 2
scenarios.host-upgrade := -tags e2e -run '^TestFromLastRelease'
scenarios.host-oldest := -tags e2e -run '^Test(Healing|Scaling|KafkaStatusNames.*|KafkaMetrics.*|Python|SharedFlink|RollbackAfter.*|RecoveryFinds.*|Failover|BucketWithVersions)$$'
scenarios.kind-oldest := -tags e2e,kind -short -run '^Test(Upgrade|Move|JobManager.*|NodesDrainReplaces.*|RescaleInPlace|PodDisk.*)$$'
scenarios.versions := -tags e2e -short -run '^Test(FlinkVersion.*|SQL|SQLEditsOfEachKindOfQuery|SQLCases|SQLCasesHaveAFixedClock|ConnectorsLoad|Kafka|FenceWithKafka)$$'
scenarios.kind-kafka := -tags e2e,kind -run '^TestKafka(ThroughFaults|Tutorial|Try|Reservation.*)?$$'
scenarios.kind-jobs := -tags e2e,kind -skip '^Test($(KAFKA)|$(FAULTS)|$(STATE)|$(CLUSTER)|$(INSTALL)|$(REPLICAS)|$(FENCE)|$(NODES)|$(FLEET)|$(STRICT)|$(MEMORY)|$(BUCKET))'
scenarios.kind-state := -tags e2e,kind -run '^Test($(STATE))'
scenarios.kind-faults := -tags e2e,kind -run '^Test($(FAULTS))' -skip '^Test($(MOVES))'
scenarios.kind-moves := -tags e2e,kind -run '^Test($(MOVES))'
scenarios.kind-cluster := -tags e2e,kind -run '^Test($(CLUSTER))'
scenarios.kind-install := -tags e2e,kind -run '^Test($(INSTALL))'
scenarios.kind-replicas := -tags e2e,kind -run '^Test($(REPLICAS))'
scenarios.kind-fence := -tags e2e,kind -short -run '^Test($(FENCE))'
scenarios.kind-bucket := -tags e2e,kind -run '^Test($(BUCKET))'
scenarios.kind-nodes := -tags e2e,kind -run '^Test($(NODES))'
scenarios.kind-fleet := -tags e2e,kind -run '^Test($(FLEET))'
scenarios.kind-strict := -tags e2e,kind -run '^Test($(STRICT)|ClusterCheck$$)' -strict
scenarios.kind-memory := -tags e2e,kind -run '^Test($(MEMORY))' $(FLAGS)
PARTS := model flux host-oldest kind-oldest demo demo-kind agent slow-writes host-upgrade race java packages simulation console postgres explore oracle release spire keycloak ipv6 storage logins versions host-jobs host-state host-faults host-tuning host-kafka host-status host-replicas host-fence host-bucket host-copies host-tutorials host-blind host-blind-copies host-replays host-pairs kind-jobs kind-state kind-faults kind-moves kind-kafka kind-cluster kind-install kind-replicas kind-fence kind-bucket kind-nodes kind-fleet kind-strict kind-memory
PART ?= $(PARTS)
flinks.versions = $(ALL_VERSIONS)
flinks.host-oldest = $(firstword $(LONG_VERSIONS))
flinks.kind-oldest = $(firstword $(LONG_VERSIONS))
flinks.host-pairs = $(lastword $(LONG_VERSIONS))

.PHONY: test-long
test-long: ## all scenarios on the oldest and the newest Flink; one part: PART=host-faults VERSION=1.20
	@$(if $(filter-out $(PARTS),$(PART)),$(error PART=$(PART): use one or more of $(PARTS)))
	.ci/require flink tests kafka imagejava $(if $(filter postgres host-kafka host-status host-tutorials host-pairs host-upgrade %-copies %-replicas,$(PART)),postgres) $(if $(filter host-status,$(PART)),prometheus mounts) $(if $(filter kind-%,$(PART)),docker) $(if $(filter %-jobs host-state host-pairs host-oldest,$(PART)),python) $(if $(filter logins,$(PART)),network) $(if $(filter host-tutorials,$(PART)),network tutorials) $(if $(filter oracle storage logins keycloak host-state host-replays host-tutorials,$(PART)),maven) $(if $(filter storage,$(PART)),node) $(if $(filter spire,$(PART)),cc) $(if $(filter host-copies,$(PART)),maven decoderbufs)
	JAVA_HOME=$$(.ci/image-java); export JAVA_HOME
	$(STEPS) $(foreach p,$(PART),$(if $(scenarios.$p),$(patsubst %,'long-$p VERSION=%',$(or $(flinks.$p),$(LONG_VERSIONS))),long-$p))

.PHONY: soak
soak: need-flink-tests-maven-kafka ## two hours of drawn events on two jobs with large state; SEED=7 FLAGS='-soak 20m'
	@$(SUITE) -tags e2e -run '^TestSoak$$' -timeout 0 $(FLAGS)

.PHONY: qualify
qualify: ## the gate of a release: each part that has no result yet; FOR=3h; again: PART='host-*' MENDED='what was wrong'; later: PART=… DUE='what changed'
	@set -f; go build -o bin/qualify ./internal/tools/qualify
	exec bin/qualify -long '$(PARTS)' -flinks '$(FLINKS)' -for '$(or $(FOR),0)' -mended "$${MENDED:-}" -due "$${DUE:-}" $(if $(filter file,$(origin PART)),,$(PART))

# Each test takes the Flink in FLINK_HOME for the pinned one of its version.
.PHONY: test-patches test-patch
test-patches: need-flink-tests-maven ## links, edits and an export on the newest patch of each Flink; VERSION=2.3
	@$(STEPS) $(patsubst %,'test-patch VERSION=%',$(ALL_VERSIONS))
test-patch:
	@home=$$(go run ./e2e/newestpatch $(VERSION))
	FLINK_HOME=$$home $(SUITE) -tags e2e -run '^TestFlinkVersion(Links|EditsAndExport)$$'

long-%:
	@$(SUITE) $(or $(scenarios.$*),$(error no part $*: use one of $(PARTS)))

.PHONY: long-packages long-postgres long-explore long-release long-spire long-console long-oracle long-storage long-logins long-keycloak long-ipv6
.PHONY: long-demo long-demo-kind long-agent long-slow-writes long-race long-java long-simulation long-model long-flux
# Its environment is not the one that `make demo` may have left running.
long-demo:
	@export XDG_DATA_HOME=$$(mktemp -d); trap '$(MAKE) demo-down && rm -r "$$XDG_DATA_HOME"' EXIT
	$(MAKE) demo
# It takes the first of the steps that the demo prints.
long-demo-kind:
	@log=$$(mktemp); trap 'rm "$$log"; $(MAKE) demo-kind-down' EXIT
	$(MAKE) demo-kind | tee "$$log"
	first_step=$$(grep 'export WATERWHEEL_CONFIG=' "$$log")
	(eval "$$first_step"; waterwheel cluster check c1)
long-agent:
	@$(MAKE) bench-agent BENCH=Carry
long-slow-writes:
	@$(MAKE) bench-agent BENCH=SlowWrites
long-race: test-race
long-java:
	@$(STEPS) $(patsubst %,'test-java VERSION=%',$(LONG_VERSIONS))
# The race detector would make its simulated hours take too long. It is one package, so it names each test that ends.
long-simulation:
	@GOTESTSUM_FORMAT=testname $(GOTEST) -timeout 50m ./e2e/sim
long-model:
	@go test -count=1 -timeout 30m -v ./hub/internal/statemodel -run '^TestNoSequence' -length 6
long-console: test-console
	@$(MAKE) test-console-flink
long-keycloak:
	@go test -count=1 -timeout 30m -tags keycloak -run Keycloak ./e2e/access
long-ipv6:
	@go test -count=1 -timeout 30m -tags long -run IPv6 ./e2e/access
long-postgres:
	@$(GOTEST_RACE) -tags postgres -run Postgres ./hub/store
long-packages: test-unshortened
long-explore: explore
# The last run continues from the savepoints of the first.
ORACLE := -Dtest=OracleTest -DexcludedGroups=server -Doracle.harmless -Doracle.triples=$(or $(COUNT),300) -Doracle.seed=$(or $(SEED),1)
long-oracle:
	@dir=$$(mktemp -d); trap 'rm -r "$$dir"' EXIT; first=$(firstword $(LONG_VERSIONS))
	for v in $(LONG_VERSIONS); do $(MAKE) test-java VERSION=$$v FLAGS="$(ORACLE) -Doracle.dir=$$dir/$$v"; done
	[[ $$v == $$first ]] || $(MAKE) test-java VERSION=$$v FLAGS="$(ORACLE) -Doracle.dir=$$dir/$$first"
long-release:
	@$(STEPS) 'bench-hub FLAGS=-quick' 'bench-agent BENCH=Start'
# SPIRE's server needs cgo for SQLite. It compiles faster without optimization.
long-spire:
	@$(RETRY) go list -modfile=.ci/tools/long/spire.mod -deps tool >/dev/null
	CGO_ENABLED=1 go build -v -modfile=.ci/tools/long/spire.mod -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o bin/spire/ tool 2>&1 | $(COUNTED)
	go test -count=1 -timeout 30m -tags long -v -run TestSPIRE ./e2e/spiffe
long-flux:
	@$(RETRY) go list -modfile=.ci/tools/long/flux.mod -deps tool >/dev/null
	GOGC=400 go build -v -modfile=.ci/tools/long/flux.mod -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o bin/flux/ tool 2>&1 | $(COUNTED)
	$(MAKE) cosign package SYSTEMS=linux ARCH=$$(go env GOARCH)
	go test -count=1 -timeout 30m -tags long -v -run TestFlux ./e2e/install
.PHONY: gcs-server
gcs-server:
	@$(RETRY) go list -modfile=.ci/tools/long/gcs.mod -deps tool >/dev/null
	go build -v -modfile=.ci/tools/long/gcs.mod -gcflags='all=-N -l -dwarf=false' -ldflags='-s -w' -o bin/storage/ tool 2>&1 | $(COUNTED)
long-storage: gcs-server
	@$(RETRY) npm ci --prefer-offline --prefix e2e/storage/azurite
	for v in $(LONG_VERSIONS); do go test -count=1 -timeout 30m -tags long -v ./e2e/storage -flink $$v; done
# Its tests have no network, so the API server is built before them.
long-logins: gcs-server
	@[[ -n $${WATERWHEEL_KUBE_BIN:-} ]] || export WATERWHEEL_KUBE_BIN=$$(go -C e2e/offline/node run . bin etcd kube-apiserver)
	for v in $(LONG_VERSIONS); do go test -count=1 -timeout 30m -tags long -v ./e2e/storage/logins -flink $$v; done

##@ Parts of the tests

.PHONY: test-unit
test-unit: ## the tests of all packages; of the simulation, only its mixes
	@$(GOTEST) -short $$(go list ./... | grep -v /e2e/sim$$) || failed=1
	$(GOTEST) -short ./e2e/sim -run '^Test(Mix|FencedMix|RestoreInAMix|Each.*)$$'
	exit $${failed:-0}

.PHONY: test-sim
test-sim: ## all scenarios of the simulation, shortened
	@$(GOTEST) -short ./e2e/sim

.PHONY: test-race
test-race: need-tests ## the packages in which goroutines meet, with the race detector
	@$(GOTEST_RACE) -short $$(go list ./... | grep -E '$(RACED)')

.PHONY: test-java
test-java: need-flink-maven ## the tests of launcher and SQL runner; VERSION=1.20, FLAGS='-Dtest=OrderTest'
	@flink=$$(go run ./e2e/fetch -maven $(VERSION))
	$(MVN) $$flink $(FLAGS) test

# Go keeps the result of tests whose inputs have not changed, and Maven does not. Add each file that the Java tests read.
JAVA_INPUTS := Makefile agent/launcher docs/connectors.md docs/sql.md docs/jobs/replay.md e2e/suite/testdata flink/testdata
JAVA_PASSED := agent/launcher/target/passed
.PHONY: test-java-cached
test-java-cached:
	@flink=$$(go run ./e2e/fetch -maven $(VERSION))
	sum=$$({ echo $$flink $(FLAGS); mvn -v; find $(JAVA_INPUTS) -name target -prune -o -type f -exec sha256sum {} + | sort; } | sha256sum)
	if grep -qsxF "$$sum" $(JAVA_PASSED); then echo "ok (cached); to run them again: make test-java"; exit; fi
	$(MVN) $$flink -DexcludedGroups=server,long,slow $(FLAGS) test
	echo "$$sum" >$(JAVA_PASSED)

.PHONY: test-unshortened
test-unshortened:
	@$(GOTEST_RACE) -tags apiserver -shuffle=on $$(go list ./... | grep -Ev '/waterwheel/(flink|agent/render|e2e/bench/autoscale|e2e/sim)') || failed=1
	$(GOTEST) ./e2e/access -run '^TestNoShapeOfARequestTakesMuchMemory$$' # it cannot measure under the race detector
	exit $${failed:-0}

.PHONY: test-flink
test-flink: ## edit, rollback, partition, failover, SQL, and Kafka with a move on real Flink; VERSION=1.20
	@$(SUITE) -tags e2e -short -run '^Test(Upgrade|Rollback|Partition|Failover|SQL|SQLCases|Kafka)$$'

.PHONY: test-flink-quick
test-flink-quick:
	@$(SUITE) -tags e2e -short -run '^Test(Upgrade|SQL)$$'

.PHONY: test-console-quick
test-console-quick:
	@.ci/require chromium || { echo "NOT RUN: the console was not opened, because there is no browser."; exit; }
	$(MAKE) test-console ONLY='goes from the editor to its rows'

.PHONY: test-console
test-console: need-chromium $(WEB)/node_modules/.package-lock.json ## the console in headless Chromium; SHOTS=DIR saves a picture of each screen
	@go build -o bin/console-world ./e2e/console
	SHOTS='$(abspath $(SHOTS))' node --test --test-reporter spec $(WEB)/test/console.test.mjs

.PHONY: test-console-flink
test-console-flink: build need-chromium $(WEB)/node_modules/.package-lock.json ## the console with real Flink and Kafka
	SHOTS='$(abspath $(SHOTS))' node --test --test-reporter spec $(WEB)/test/flink.test.mjs

.PHONY: console-picture
console-picture: build need-chromium $(WEB)/node_modules/.package-lock.json ## take docs/console.png from jobs on real Flink
	node $(WEB)/test/picture.mjs docs/console.png

.PHONY: test-apiserver
test-apiserver: ## the tests against a real API server, which is compiled the first time; needs no Docker
	@[[ -n $${WATERWHEEL_KUBE_BIN:-} ]] || export WATERWHEEL_KUBE_BIN=$$(go -C e2e/offline/node run . bin etcd kube-apiserver kube-controller-manager)
	$(GOTEST_RACE) -tags apiserver -short $$(grep -rl --include='*_test.go' '^//go:build apiserver' . | xargs dirname | sort -u)

.PHONY: test-kind
test-kind:
	@$(SUITE) -tags e2e,kind -short -run '^Test(Upgrade|Move|Partition|ClusterCheck|KubectlDeletesObjectsOfARun|NodesDrainReplaces.*|Helm.*)$$'

# The tests would compile it too, but without showing progress.
.PHONY: cosign
cosign:
	@if command -v cosign; then exec cosign version; fi
	$(RETRY) go list -modfile=.ci/tools/long/cosign.mod -deps tool >/dev/null
	GOGC=400 go build -v -modfile=.ci/tools/long/cosign.mod -ldflags='-s -w' -o /dev/null tool 2>&1 | $(COUNTED)
	go tool -modfile=.ci/tools/long/cosign.mod cosign version

.PHONY: test-package
test-package: need-flink cosign ## install from dist/ and run a job; publish, sign and verify it; test the packed charts
	go test -count=1 -timeout 30m -tags long -skip Flux ./e2e/install
	go test -count=1 ./e2e/charts -packed '$(CURDIR)/dist'

.PHONY: explore
explore: ## 1,000 random checks of each property, and 2,000 seeds of the simulation; a quarter: COUNT=500; SEEDS=1-500
	export GOGC=400 RAPID_CHECKS=$$((($(or $(COUNT),2000) + 1) / 2)) $(if $(SEED),RAPID_SEED=$(SEED))
	go test -count=1 -timeout 2h ./flink/... ./hub/store ./internal/manifest ./internal/wire
	$(if $(SEEDS),go test -count=1 -timeout 2h ./e2e/sim -run TestMix -seeds $(SEEDS),SEED=$$(($(or $(SEED),RANDOM) * 2000)) e2e/sim/seeds.sh $(or $(COUNT),2000))

.PHONY: seeds
seeds: ## 5,000 seeds of all mixes of the simulation that follow from the commit's hash; COUNT=200 MIX=TestFencedMix CORES=1
	@e2e/sim/seeds.sh '$(COUNT)' '$(MIX)'

.PHONY: fuzz
fuzz: ## each fuzz target, one after another; TIME=10m for each, PKG=./flink/sql for one package
	@grep -rHo --include='*_test.go' '^func Fuzz\w*' $(or $(PKG),.) | while IFS=': ' read -r file _ target; do
		go test -vet=off -run '^$$' -fuzz "^$$target\$$" -fuzztime $(or $(TIME),1m) "./$${file%/*}" </dev/null
	done

CHECKS := check-tidy check-generated check-api check-console check-java lint

.PHONY: check modules $(CHECKS)
check: ## formatting, linters, tidy modules, generated code, API compatibility
	@$(STEPS) $(CHECKS)

modules:
	@$(RETRY) go list -deps -test ./... >/dev/null
	for file in .ci/tools/*.mod; do retry go list -modfile=$$file -deps tool >/dev/null; done

check-tidy:
	@for dir in $(MODULES); do $(RETRY) go -C $$dir mod tidy -diff || { echo "Run: go -C $$dir mod tidy"; exit 1; }; done

check-generated: proto-plugins
	@fresh=$$(mktemp -d); trap 'rm -r "$$fresh"' EXIT
	$(BUF) generate -o "$$fresh"
	diff -rq proto/gen "$$fresh/proto/gen" || { echo "Run: make generate"; exit 1; }
	go run ./internal/tools/generate launcher -check
	$(BUF) breaking --against proto/waterwheel.binpb

check-api:
	@go run ./internal/tools/apicheck

check-console: console-types
	@cd $(WEB)
	node_modules/.bin/tsc
	node_modules/.bin/biome ci --error-on-warnings
	node build.mjs --check

check-java: need-maven
	@$(MVN) -q spotless:check checkstyle:check

lint:
	@$(LINT) run --build-tags apiserver,e2e,keycloak,long,postgres
	$(LINT) run --build-tags e2e,kind ./e2e/suite
	$(GOFUMPT) -d $(filter-out .,$(MODULES))
	$(BUF) lint
	$(BUF) format -d --exit-code

##@ Measure

# Unlike a pom, Gradle's lock file can name several versions of one artifact.
OSV_SCANNER ?= go run github.com/google/osv-scanner/v2/cmd/osv-scanner@v2.6.0
.PHONY: scan-connectors
scan-connectors: ## known vulnerabilities of the connectors' jars; asks osv.dev
	@dir=$$(mktemp -d); trap 'rm -r "$$dir"' EXIT
	awk '!/^#/ { print $$1 "=runtimeClasspath" }' flink/connector/sums.txt >"$$dir/gradle.lockfile"
	$(OSV_SCANNER) scan source --lockfile "$$dir/gradle.lockfile" $(FLAGS)

.PHONY: bench
bench: ## benchmarks of packages
	go test -run '^$$' -bench . -benchmem ./...

.PHONY: bench-jobs
bench-jobs: need-$(if $(filter -host,$(FLAGS)),,docker-)flink-kafka ## gaps in a Kafka job's output at edits, drains, dead nodes and rescales; FLAGS='-run TestGaps/current -events edit'
	go test -tags e2e -v -count=1 -timeout 3h ./e2e/bench/jobs -run TestGaps $(FLAGS)

.PHONY: bench-rows
bench-rows: need-flink-maven-kafka ## rows for each second of processor time, beside plain Flink; FLAGS='-rounds 3 -queries q5'
	go test -tags e2e -v -count=1 -timeout 3h ./e2e/bench/rows $(FLAGS)

.PHONY: bench-hub
bench-hub: ## the hub beside etcd and NATS; FLAGS=-quick, FLAGS=-h lists more
	go -C e2e/bench run . $(FLAGS)

.PHONY: bench-agent
bench-agent: ## an agent's requests to its API server with 100 jobs, how fast it creates 1,000, and its memory at a start with 300
	go test -tags apiserver -v -timeout 1h -run '^$$' -bench '$(or $(BENCH),.)' -benchtime 1x ./e2e/bench/agent $(FLAGS)

# Earlier names of targets.
.PHONY: image world story ground ground-kind idle converge
image:
	@echo "Use make images for the images of hub and agent, or make api-baseline to save the API at a release." >&2; exit 2
world:
	go test -count=1 -timeout 30m -v ./e2e/sim
story:
	@$(MAKE) test-long PART='$(filter host-%,$(PARTS))' VERSION=$(VERSION)
ground: need-flink
	@for v in $(LONG_VERSIONS); do $(SUITE) -flink $$v -tags e2e -run TestRecoveryFromKills; done
ground-kind: need-docker-flink
	@for v in $(LONG_VERSIONS); do $(SUITE) -flink $$v -tags e2e,kind -run 'TestRecoveryFromKills|TestJobManager'; done
idle converge:
	@$(MAKE) bench-agent BENCH='(?i)$@'

##@ Other

.PHONY: fetch
fetch: need-flink ## download all Flink versions and build the example job
	@go run ./e2e/fetch

.PHONY: clean-e2e
clean-e2e: bin/demo ## remove all test clusters, and a Docker that was started for them
	@bin/demo clean

.PHONY: clean
clean: ## remove build results and test artifacts
	rm -rf bin dist artifacts

.PHONY: help
help: ## show this list
	@awk -F ':.*## ' '/^##@/ {print "\n" substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  make %-15s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
