package contents

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	spdxjson "github.com/spdx/tools-golang/json"
	"github.com/spdx/tools-golang/spdx/v2/common"
	spdx "github.com/spdx/tools-golang/spdx/v2/v2_3"

	"github.com/waterwheel-io/waterwheel/internal/image/files"
)

const notAsserted = "NOASSERTION"

// supplier is who hands out the programs. That holds for each component too, since it comes only as a part of them.
var supplier = common.Supplier{SupplierType: "Organization", Supplier: "Waterwheel"}

// SPDX is a document in JSON that describes each program, and says which components it contains.
func SPDX(version string, components []Component) (string, error) {
	name := "waterwheel-" + version
	doc := spdx.Document{
		SPDXVersion: spdx.Version, DataLicense: spdx.DataLicense, SPDXIdentifier: "DOCUMENT", DocumentName: name,
		DocumentNamespace: fmt.Sprintf("https://github.com/waterwheel-io/waterwheel/spdx/%s-%x", name, sha256.Sum256(fmt.Append(nil, components))),
		CreationInfo: &spdx.CreationInfo{
			Creators: []common.Creator{
				{CreatorType: supplier.SupplierType, Creator: supplier.Supplier},
				{CreatorType: "Tool", Creator: "waterwheel-release-" + version},
			},
			Created: files.Epoch().Format(time.RFC3339), CreatorComment: "The time is fixed, so that each build gives the same bytes.",
		},
	}
	relate := func(from, relation, to string) {
		doc.Relationships = append(doc.Relationships, &spdx.Relationship{
			RefA: common.MakeDocElementID("", from), Relationship: relation, RefB: common.MakeDocElementID("", to),
		})
	}
	programs := map[string]bool{}
	for i, c := range components {
		id := fmt.Sprintf("%s-%d", c.Kind, i)
		doc.Packages = append(doc.Packages, &spdx.Package{
			PackageSPDXIdentifier: common.ElementID(id), PackageName: c.Name, PackageVersion: c.Version, PackageSupplier: &supplier,
			PackageLicenseDeclared: c.Licence, PackageDownloadLocation: notAsserted, PrimaryPackagePurpose: "LIBRARY",
			PackageExternalReferences: []*spdx.PackageExternalReference{
				{Category: common.CategoryPackageManager, RefType: common.TypePackageManagerPURL, Locator: c.packageURL()},
			},
		})
		for _, program := range c.Programs {
			programs[program] = true
			relate(program, common.TypeRelationshipContains, id)
		}
	}
	for _, program := range slices.Sorted(maps.Keys(programs)) {
		doc.Packages = append(doc.Packages, &spdx.Package{
			PackageSPDXIdentifier: common.ElementID(program), PackageName: program, PackageVersion: version, PackageSupplier: &supplier,
			PackageLicenseDeclared: "Apache-2.0", PackageDownloadLocation: notAsserted, PrimaryPackagePurpose: "APPLICATION",
		})
		relate("DOCUMENT", common.TypeRelationshipDescribe, program)
	}
	var text strings.Builder
	err := spdxjson.Write(&doc, &text, spdxjson.Indent("  "))

	return text.String(), err
}

// packageURL is the name by which scanners look up vulnerabilities.
func (c Component) packageURL() string {
	escape := strings.NewReplacer("@", "%40", "+", "%2B").Replace

	return "pkg:" + c.Kind + "/" + escape(c.Name) + "@" + escape(c.Version)
}
