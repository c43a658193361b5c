// Command openapi is a plugin of buf that describes the JSON form of the admin API in OpenAPI 3.1. `make generate` runs it.
package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/compiler/protogen"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/pluginpb"
)

const about = "Each method is a POST of JSON, as in the Connect protocol. A field with its default value is left out of answers. " +
	"A stream has each message after 5 bytes: one of flags, and its length in big-endian order."

type object = map[string]any

func main() {
	protogen.Options{}.Run(func(p *protogen.Plugin) error {
		p.SupportedFeatures = uint64(pluginpb.CodeGeneratorResponse_FEATURE_SUPPORTS_EDITIONS | pluginpb.CodeGeneratorResponse_FEATURE_PROTO3_OPTIONAL)
		p.SupportedEditionsMinimum, p.SupportedEditionsMaximum = descriptorpb.Edition_EDITION_PROTO2, descriptorpb.Edition_EDITION_2023
		out := json.NewEncoder(p.NewGeneratedFile("openapi.json", ""))
		out.SetIndent("", "  ")
		out.SetEscapeHTML(false)
		return out.Encode(describe(p.Files))
	})
}

func describe(files []*protogen.File) object {
	paths, tags, all := object{}, []object{}, schemas{"Error": errorSchema()}
	for _, f := range files {
		if f.Desc.Package() != "waterwheel.admin.v1" {
			continue
		}
		for _, m := range f.Messages {
			all.message(m)
		}
		for _, s := range f.Services {
			tags = append(tags, commented(object{"name": s.Desc.Name()}, s.Comments))
			for _, m := range s.Methods {
				paths[fmt.Sprintf("/%s/%s", s.Desc.FullName(), m.Desc.Name())] = object{"post": all.operation(m)}
			}
		}
	}
	return object{
		"openapi": "3.1.0", "info": object{"title": "Waterwheel", "version": "v1", "description": about}, "tags": tags, "paths": paths,
		"servers":  []object{{"url": "https://{hub}", "variables": object{"hub": object{"default": "localhost:7444"}}}},
		"security": []object{{"token": []string{}}, {"certificate": []string{}}},
		"components": object{
			"schemas":         all,
			"securitySchemes": object{"token": object{"type": "http", "scheme": "bearer"}, "certificate": object{"type": "mutualTLS"}},
		},
	}
}

// schemas are those of the messages so far, by name.
type schemas map[string]object

func (all schemas) operation(m *protogen.Method) object {
	media := "application/json"
	if m.Desc.IsStreamingServer() || m.Desc.IsStreamingClient() {
		media = "application/connect+json"
	}
	content := func(media string, schema object) object { return object{media: object{"schema": schema}} }
	return commented(object{
		"operationId": m.Desc.Name(), "tags": []any{m.Parent.Desc.Name()},
		"requestBody": object{"required": true, "content": content(media, all.message(m.Input))},
		"responses": object{
			"200":     object{"description": "The answer.", "content": content(media, all.message(m.Output))},
			"default": object{"description": "The call was refused or failed.", "content": content("application/json", ref("Error"))},
		},
	}, m.Comments)
}

func errorSchema() object {
	text := func(about string) object { return object{"type": "string", "description": about} }
	detail := object{"type": text("Such as waterwheel.admin.v1.BadFields."), "value": text("The message in binary form, in base64."), "debug": object{}}
	return object{"type": "object", "properties": object{
		"code": text("Such as not_found or invalid_argument."), "message": text("What happened, and what to do."),
		"details": object{"type": "array", "items": object{"type": "object", "properties": detail}},
	}}
}

func ref(name string) object { return object{"$ref": "#/components/schemas/" + name} }

// message is the schema of a message, or a reference to it.
func (all schemas) message(m *protogen.Message) object {
	name := string(m.Desc.FullName())
	switch name {
	case "google.protobuf.Timestamp":
		return object{"type": "string", "format": "date-time"}
	case "google.protobuf.Duration":
		return object{"type": "string", "pattern": `^-?[0-9]+(\.[0-9]+)?s$`}
	case "google.protobuf.Struct":
		return object{"type": "object"}
	}
	if all[name] == nil {
		properties := object{}
		all[name] = commented(object{"type": "object", "properties": properties}, m.Comments)
		for _, f := range m.Fields {
			properties[f.Desc.JSONName()] = commented(all.field(f), f.Comments)
		}
	}
	return ref(name)
}

func (all schemas) field(f *protogen.Field) object {
	switch {
	case f.Desc.IsMap():
		return object{"type": "object", "additionalProperties": all.value(f.Message.Fields[1])}
	case f.Desc.IsList():
		return object{"type": "array", "items": all.value(f)}
	}
	return all.value(f)
}

func (all schemas) value(f *protogen.Field) object {
	switch kind := f.Desc.Kind(); kind {
	case protoreflect.MessageKind, protoreflect.GroupKind:
		return all.message(f.Message)
	case protoreflect.StringKind, protoreflect.EnumKind:
		return object{"type": "string"}
	case protoreflect.BytesKind:
		return object{"type": "string", "contentEncoding": "base64"}
	case protoreflect.BoolKind:
		return object{"type": "boolean"}
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		return object{"type": "number", "format": kind.String()}
	default:
		if strings.HasSuffix(kind.String(), "64") {
			return object{"type": "string", "format": "int64"}
		}
		return object{"type": "integer", "format": "int32"}
	}
}

func commented(schema object, comments protogen.CommentSet) object {
	if text := strings.Join(strings.Fields(string(comments.Leading)), " "); text != "" {
		schema["description"] = text
	}
	return schema
}
