package configfile

import (
	"errors"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

var errInvalidTerraform = errors.New("invalid Terraform syntax; check the file with `terraform validate`")

// ReadTerraform parses a .tf or .tfvars file with Terraform's own parser, without evaluating its
// expressions. An error never quotes the file, which may contain secrets.
func ReadTerraform(name, text string) (*hclsyntax.Body, error) {
	if len(text) > MaxBytes {
		return nil, errors.New("the file is larger than 1 MiB")
	}
	if isNestedTooDeeply(text) {
		return nil, errInvalidTerraform
	}
	parsed, problems := hclsyntax.ParseConfig([]byte(text), name, hcl.InitialPos)
	body, ok := parsed.Body.(*hclsyntax.Body)
	if problems.HasErrors() || !ok {
		return nil, errInvalidTerraform
	}
	return body, nil
}

// isNestedTooDeeply reports whether a file has so many open brackets that the recursive parser could
// exhaust the stack.
func isNestedTooDeeply(text string) bool {
	const maxOpenBrackets = 1000
	tokens, _ := hclsyntax.LexConfig([]byte(text), "", hcl.InitialPos) // The parser reports invalid tokens.
	depth := 0
	for _, token := range tokens {
		switch token.Type { //nolint:exhaustive // other tokens do not change the nesting
		case hclsyntax.TokenOBrace, hclsyntax.TokenOBrack, hclsyntax.TokenOParen,
			hclsyntax.TokenTemplateInterp, hclsyntax.TokenTemplateControl:
			if depth++; depth > maxOpenBrackets {
				return true
			}
		case hclsyntax.TokenCBrace, hclsyntax.TokenCBrack, hclsyntax.TokenCParen, hclsyntax.TokenTemplateSeqEnd:
			depth = max(0, depth-1)
		}
	}
	return false
}
