package archtest

import (
	"go/ast"
	"slices"
)

// releasedFunctionFields of admin.Config stay for programs that set them. The list never grows.
var releasedFunctionFields = []string{
	"Apply", "Backup", "CallAgent", "CancelMove", "Check", "Count", "CreateTenant", "Delete", "DeleteSnapshots", "Explain",
	"ExportSnapshot", "Invite", "InviteFor", "InviteWorkload", "IssueAdmin", "Move", "Notes", "Now", "Past", "Preview",
	"PruneSnapshots", "Remove", "Restart", "RestartUnsaved", "Session", "SetTenantRules", "TakeSnapshot", "TokenAddress", "Try",
}

// adminFunctionFields finds new fields of admin.Config that are functions, also behind a type of that package.
func adminFunctionFields(t *Tree) []string {
	types := map[string]ast.Expr{}
	var configFile *File
	for f := range t.eachGo {
		if f.IsTest() || f.Dir() != adminAPI {
			continue
		}
		for n := range ast.Preorder(f.AST) {
			if spec, ok := n.(*ast.TypeSpec); ok {
				types[spec.Name.Name] = spec.Type
				if spec.Name.Name == "Config" {
					configFile = f
				}
			}
		}
	}
	config, ok := types["Config"].(*ast.StructType)
	if !ok {
		return nil
	}
	var out []string
	for _, field := range config.Fields.List {
		fieldType := field.Type
		if named, ok := fieldType.(*ast.Ident); ok {
			fieldType = types[named.Name]
		}
		_, isFunction := fieldType.(*ast.FuncType)
		for _, name := range field.Names {
			if isFunction && !slices.Contains(releasedFunctionFields, name.Name) {
				out = append(out, configFile.At(name.Pos(), "Config.%s is a function: import the package that has it, and call it", name.Name))
			}
		}
	}

	return out
}
