# Waterwheel. `make help` lists what there is; what a target needs, it fetches and caches.
SHELL := bash
.SHELLFLAGS := -euo pipefail -c
.ONESHELL:
.DELETE_ON_ERROR:
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules --no-print-directory

VERSION ?= 2.3.0
BUF := go tool -modfile=.ci/tools/buf.mod buf
GOFUMPT := go tool -modfile=.ci/tools/dev.mod gofumpt
LINT := go tool -modfile=.ci/tools/lint.mod golangci-lint
# COUNTED shortens what `go build -v` says to a line for every 50 packages. A line with a space is an error or a download.
COUNTED := { n=0; while read -r p; do if [[ $$p == *" "* ]]; then echo "$$p"; elif ((++n % 50 == 0)); then echo "$$SECONDS s  compiled $$n packages, last $$p"; fi; done; }

##@ Try it

.PHONY: demo
demo: ## start a hub, two agents and a Flink job, and show how they recover from failures
	go run ./e2e/demo

.PHONY: demo-down
demo-down: build ## stop the demo
	./bin/waterwheel dev down

.PHONY: demo-kind
demo-kind: ## the same in three Kubernetes clusters on this machine
	@echo "compiling the demo, which takes some minutes the first time"
	go -C e2e/kind build -v -o ../../bin/demo-kind ./demo 2>&1 | $(COUNTED)
	cd e2e/kind && exec ../../bin/demo-kind

.PHONY: demo-kind-down
demo-kind-down: ## remove these clusters
	go -C e2e/kind run ./demo -down

.PHONY: fetch
fetch: ## download Flink and build the example job
	go run ./e2e/fetch -install

##@ Build

.PHONY: build
build: ## build the programs into bin/
	CGO_ENABLED=0 go build -trimpath -ldflags '-X main.version=$(RELEASE:v%=%)' -o bin/ ./cmd/...

.PHONY: package
package: ## build a release into dist/: programs, charts and images; RELEASE=0.2.0
	go -C e2e/kind run ./release -version '$(RELEASE)' -out ../../dist

.PHONY: generate
generate: ## Go code and descriptions of fields from proto/, and the launcher's jar from its Java sources
	for p in protoc-gen-go protoc-gen-go-grpc protoc-gen-connect-go; do go tool -modfile=.ci/tools/gen.mod $$p --version; done
	$(BUF) generate
	go run ./e2e/launcher
	go test ./internal/cli -run Comments -update

.PHONY: options
options: ## list the options of each supported Flink version, for flink/option; CHECK=-check only compares
	go run ./e2e/options $(CHECK)

.PHONY: image
image: ## save the current API for compatibility checks
	$(BUF) build -o proto/waterwheel.binpb

.PHONY: fmt
fmt: ## format Go and proto
	git ls-files '*.go' ':!proto/gen' | xargs $(GOFUMPT) -w
	$(BUF) format -w

##@ Test

.PHONY: test
test: ## run all tests: linters, packages, real Flink, Kubernetes
	go run ./e2e/ci -version $(VERSION) test

.PHONY: test-long
test-long: ## run the long tests, for example before a release
	go run ./e2e/ci long

.PHONY: check
check: ## check formatting, generated code, API compatibility and linters
	go run ./e2e/ci check

.PHONY: lint
lint: ## golangci-lint and buf lint
	$(LINT) run
	$(BUF) lint

.PHONY: test-unit
test-unit: ## run the tests of all packages
	go test -shuffle=on ./...

.PHONY: test-package
test-package: ## install from dist/ and run a job; test the packed charts
	go run ./e2e/install -dist dist
	go test -count=1 ./e2e/charts -packed '$(CURDIR)/dist'

.PHONY: explore
explore: ## run property tests with random seeds
	go test -count=1 -timeout 30m ./flink/... ./hub/store ./internal/manifest ./internal/wire -rapid.checks=1000

.PHONY: world
world: ## test hub and agents in one process with simulated time
	go test -count=1 -v ./e2e/sim

.PHONY: ground
ground: ## test recovery on real Flink, for each supported version
	go run ./e2e/ground

.PHONY: story
story: ## test a job's whole life on real Flink; VERSION=2.3.0
	go run ./e2e/story -version $(VERSION)

.PHONY: ground-kind
ground-kind: ## test Flink's high availability in Kubernetes, for each supported version
	go -C e2e/kind run ./ground -artifacts ../../artifacts

.PHONY: e2e
e2e: ## test a job's whole life in Kubernetes, with failures
	go -C e2e/kind run ./story -artifacts ../../artifacts/story-kind

.PHONY: idle
idle: ## measure an agent's requests to its API server with 100 jobs
	go run ./e2e/kube/idle

.PHONY: converge
converge: ## measure how fast an agent creates 1,000 jobs
	go run ./e2e/kube/converge

.PHONY: clean-e2e
clean-e2e: ## remove all test clusters and their container engine
	go -C e2e/kind run ./clean

.PHONY: bench
bench: ## benchmarks
	go test -run '^$$' -bench . -benchmem ./...

.PHONY: bench-hub
bench-hub: ## measure the hub beside etcd, NATS and go-control-plane; FLAGS=-quick, FLAGS=-h lists more
	go -C e2e/bench run . $(FLAGS)

##@ Other

.PHONY: clean
clean: ## remove build results and test artifacts
	rm -rf bin dist artifacts

.PHONY: help
help: ## show this list
	@awk -F ':.*## ' '/^##@/ {print "\n" substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  make %-15s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
