package parse

import (
	"encoding/json"

	"github.com/kafkasim/kafkasim/scenarios/quantity"
)

// AliasDescriptionPrefix starts the description of an alias in the JSON Schema. The original key follows.
const AliasDescriptionPrefix = "another name for "

// A jsonSchema is the subset of JSON Schema that is needed to describe scenario files.
type jsonSchema struct {
	Dialect     string   `json:"$schema,omitempty"`
	ID          string   `json:"$id,omitempty"`
	Title       string   `json:"title,omitempty"`
	Description string   `json:"description,omitempty"`
	Type        string   `json:"-"`
	Types       []string `json:"-"`
	// the value of "type": MarshalJSON copies Type or Types here
	EncodedType   any                    `json:"type,omitempty"`
	Enum          []string               `json:"enum,omitempty"`
	Pattern       string                 `json:"pattern,omitempty"`
	MinLength     int                    `json:"minLength,omitempty"`
	Minimum       *float64               `json:"minimum,omitempty"`
	Maximum       *float64               `json:"maximum,omitempty"`
	Items         *jsonSchema            `json:"items,omitempty"`
	Properties    map[string]*jsonSchema `json:"properties,omitempty"`
	Required      []string               `json:"required,omitempty"`
	MinProperties int                    `json:"minProperties,omitempty"`
	// a *jsonSchema for unlisted keys, or false to forbid them
	AdditionalProperties any           `json:"additionalProperties,omitempty"`
	OneOf                []*jsonSchema `json:"anyOf,omitempty"`

	// These fields are not part of JSON Schema. They serve error messages and the reference.
	example       string   // a valid value, for keys whose description has none
	typeName      string   // what the value is, if that cannot be derived from the other fields
	essentialKeys []string // keys of the shortest example of a map: the required ones, or else the first
}

// MarshalJSON encodes the schema, with "type" as either a single string or a list.
func (s *jsonSchema) MarshalJSON() ([]byte, error) {
	type plain jsonSchema
	p := plain(*s)
	switch {
	case s.Type != "":
		p.EncodedType = s.Type
	case len(s.Types) > 0:
		p.EncodedType = s.Types
	}
	return json.Marshal(p)
}

// toJSONSchema returns the JSON Schema of a YAML map that has the keys listed in s.
func (s mapSchema) toJSONSchema() *jsonSchema {
	out := &jsonSchema{
		Type: "object", Properties: make(map[string]*jsonSchema, len(s.fields)), AdditionalProperties: false,
	}
	for _, f := range s.fields {
		property := f.decoder.schema()
		property.Description = f.description
		out.Properties[f.key] = property
		if f.decoder.isRequired {
			out.Required = append(out.Required, f.key)
		}
	}
	out.essentialKeys = out.Required
	if len(out.Required) == 0 && len(s.fields) > 0 {
		out.essentialKeys = []string{s.fields[0].key}
	}
	for _, alias := range keyAliases {
		if property := out.Properties[alias[2]]; property != nil && alias[0] == s.displayName {
			aliased := *property
			aliased.Description = AliasDescriptionPrefix + alias[2]
			out.Properties[alias[1]] = &aliased
		}
	}
	if _, has := s.lookupField("from"); has { // Require either these keys or from:, whose file can supply them.
		out.OneOf = []*jsonSchema{{Required: out.Required}, {Required: []string{"from"}}}
		out.Required = nil
	}
	return out
}

func quantityJSONSchema(kind quantity.Dimension) func() *jsonSchema {
	return func() *jsonSchema {
		return &jsonSchema{example: kind.ExampleValue, OneOf: []*jsonSchema{
			{Type: "string", Pattern: "^ *(0|" + kind.SchemaRegexp + ") *$"},
			{Type: "integer", Minimum: floatPtr(0), Maximum: floatPtr(0)},
		}}
	}
}

func floatPtr[T int | float64](v T) *float64 {
	f := float64(v)
	return &f
}
