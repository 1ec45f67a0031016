package assistant

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/modelcontextprotocol/go-sdk/mcp"
)

// An argument is a property of a tool's input schema.
type argument struct {
	name       string
	goType     reflect.Type
	isRequired bool
}

// argumentsOf returns the arguments that the SDK derives from the fields of a struct.
func argumentsOf(input reflect.Type) (all []argument) {
	for _, field := range reflect.VisibleFields(input) {
		if name, options, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			all = append(all, argument{name: name, goType: field.Type, isRequired: options == ""})
		}
	}
	return all
}

func (a argument) typeName() string {
	return map[reflect.Type]string{
		reflect.TypeFor[string](): "string", reflect.TypeFor[[]string](): "array of strings",
		reflect.TypeFor[bool](): "boolean", reflect.TypeFor[*int](): "integer",
	}[a.goType]
}

// explainRejections is a middleware that adds the correction to the errors with which the SDK rejects a tool call.
func (s *server) explainRejections(next mcp.MethodHandler) mcp.MethodHandler {
	return func(ctx context.Context, method string, request mcp.Request) (mcp.Result, error) {
		result, err := next(ctx, method, request)
		call, isCall := request.(*mcp.CallToolRequest)
		if !isCall || call.Params == nil {
			return result, err
		}
		arguments, isKnown := s.argumentsByTool[call.Params.Name]
		if !isKnown && err != nil {
			return nil, fmt.Errorf("%w; the tools are %s",
				err, strings.Join(slices.Sorted(maps.Keys(s.argumentsByTool)), ", "))
		}
		if r, _ := result.(*mcp.CallToolResult); r != nil && r.GetError() != nil { // See addTool.
			//nolint:nilerr // the result reports the error
			return textResult(describeRejection(call.Params, arguments), true), nil
		}
		return result, err
	}
}

// describeRejection names the invalid arguments of a call, and lists those that the tool accepts.
func describeRejection(call *mcp.CallToolParamsRaw, arguments []argument) string {
	var given map[string]json.RawMessage
	var problems, accepted []string
	if len(call.Arguments) > 0 && json.Unmarshal(call.Arguments, &given) != nil {
		problems = append(problems, "The arguments must be a JSON object.")
	}
	for _, a := range arguments {
		accepted = append(accepted, a.name+" ("+a.typeName()+")")
		switch value, isGiven := given[a.name]; {
		case !isGiven && a.isRequired:
			problems = append(problems, "The argument "+a.name+" is missing.")
		case isGiven && (string(value) == "null" || json.Unmarshal(value, reflect.New(a.goType).Interface()) != nil):
			problems = append(problems, "The argument "+a.name+" must have the type "+a.typeName()+".")
		}
		delete(given, a.name)
	}
	if len(given) > 0 {
		problems = append(problems,
			fmt.Sprintf("Unknown arguments: %.200s. Flags without an argument are available only on the command line.",
				strings.Join(slices.Sorted(maps.Keys(given)), ", ")))
	}
	return joinParagraphs(strings.Join(problems, "\n"),
		"The arguments of "+call.Name+" are "+strings.Join(accepted, ", ")+".")
}
