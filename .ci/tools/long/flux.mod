// e2e/install reads the schemas of Flux from these modules. Nothing of them is compiled.
module github.com/waterwheel-io/waterwheel/tools/flux

go 1.27.3

require (
	github.com/fluxcd/helm-controller v1.7.3
	github.com/fluxcd/source-controller v1.9.6
)
