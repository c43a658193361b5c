package version

import "strings"

// Release is a supported Flink version, with the patch release that tests and `waterwheel dev` download.
type Release struct {
	Full    string // such as 2.2.1
	Wheel   bool   // the Python package apache-flink-libraries, which holds its jars, is a wheel; else a source archive
	Bytes   int64  // of that package
	SHA256  string
	Plugins []string // "group:artifact:version sha1". Those of an older release fit: they use stable interfaces only
}

// Name is the version as a spec has it, such as 2.2.
func (r Release) Name() string { return r.Full[:strings.LastIndex(r.Full, ".")] }

// All returns the supported versions, oldest first.
func All() []Release {
	const s3, prometheus = "org.apache.flink:flink-s3-fs-hadoop:", "org.apache.flink:flink-metrics-prometheus:"
	return []Release{
		{
			Full: "1.20.5", Bytes: 231_999_354, SHA256: "e6aee62ea1a1fe7b32e28894ad079f3f1a50a372a4caac3df52405267f4228c8",
			Plugins: []string{s3 + "1.20.1 cc028d89fdb51aba820c732c76941df0b5eb1916", prometheus + "1.20.1 07e9766b246b6ba03ac1c3bfbdd9d413776d4414"},
		},
		{
			Full: "2.0.2", Bytes: 308_809_481, SHA256: "64dced9d0324a5f23f84e9cdf444d3fd64632169e477f001c21b422f39b995ba",
			Plugins: []string{s3 + "2.0.0 bf87a2c4af68f539f74e43adc2551ef0f6f110d2", prometheus + "2.0.0 6680efa873a7c1d1d6852b99d7155d5e9b847b70"},
		},
		{
			Full: "2.1.3", Bytes: 310_160_572, SHA256: "b48d3944755b9303f99d205ea1a9bcb798fc563a872c782393fb466f16d4f91c",
			Plugins: []string{s3 + "2.1.1 ac4dca8692cecb813885edf2f71f4af7ac711f09", prometheus + "2.0.0 6680efa873a7c1d1d6852b99d7155d5e9b847b70"},
		},
		{
			Full: "2.2.1", Wheel: true, Bytes: 312_587_297, SHA256: "74dc5546fbd9add8fbcdf1222a237e09491f9b80296241aef8676ec56f8e686e",
			Plugins: []string{s3 + "2.2.0 f9192ef639ab5b4495d29d360b8c7e7914e123bc", prometheus + "2.2.1 0ed7afafaf1bea0ac8e0f53ade80864d946771b7"},
		},
		{
			Full: "2.3.0", Wheel: true, Bytes: 329_139_814, SHA256: "38ece876553286b3a285cf344c2d2038f8a7ca10da5df54d5107250386d64151",
			Plugins: []string{s3 + "2.3.0 9d0f8a8ba636a3fc8f9e81be909f06deb0fdead9", prometheus + "2.3.0 03065b6c2396d42eb7ad8ef3c7745d1b1de25461"},
		},
	}
}

// Names returns the name of each version, oldest first.
func Names() (names []string) {
	for _, r := range All() {
		names = append(names, r.Name())
	}
	return names
}
