package configfile

import (
	"errors"
	"fmt"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// A TerraformSyntaxError is the first syntax error of a Terraform file. It omits the parser's message,
// which may quote a secret.
type TerraformSyntaxError struct {
	Line, Column int // position in the file, starting at 1
}

// Message describes the error without its position.
func (*TerraformSyntaxError) Message() string {
	return "invalid Terraform syntax; check the file with `terraform validate`"
}

// Error describes the error with its position.
func (e *TerraformSyntaxError) Error() string {
	return fmt.Sprintf("line %d, column %d: %s", e.Line, e.Column, e.Message())
}

// ReadTerraform parses a .tf or .tfvars file with Terraform's own parser, without evaluating its
// expressions. An error never quotes the file, which may contain secrets.
func ReadTerraform(name, text string) (*hclsyntax.Body, error) {
	if len(text) > MaxBytes {
		return nil, errors.New("the file is larger than 1 MiB")
	}
	if at, found := findExcessiveNesting(text); found {
		return nil, &TerraformSyntaxError{at.Line, at.Column}
	}
	parsed, problems := hclsyntax.ParseConfig([]byte(text), name, hcl.InitialPos)
	body, ok := parsed.Body.(*hclsyntax.Body)
	if problems.HasErrors() || !ok {
		at := firstErrorPosition(problems)
		return nil, &TerraformSyntaxError{at.Line, at.Column}
	}
	return body, nil
}

// firstErrorPosition returns the position of the first error, or the start of the file if no error has one.
func firstErrorPosition(problems hcl.Diagnostics) hcl.Pos {
	for _, p := range problems {
		if p.Severity == hcl.DiagError && p.Subject != nil {
			return p.Subject.Start
		}
	}
	return hcl.InitialPos
}

// findExcessiveNesting returns the position at which a file has so many open brackets that the recursive
// parser could exhaust the stack.
func findExcessiveNesting(text string) (at hcl.Pos, found bool) {
	const maxOpenBrackets = 1000
	tokens, _ := hclsyntax.LexConfig([]byte(text), "", hcl.InitialPos) // The parser reports invalid tokens.
	depth := 0
	for _, token := range tokens {
		switch token.Type { //nolint:exhaustive // other tokens do not change the nesting
		case hclsyntax.TokenOBrace, hclsyntax.TokenOBrack, hclsyntax.TokenOParen,
			hclsyntax.TokenTemplateInterp, hclsyntax.TokenTemplateControl:
			if depth++; depth > maxOpenBrackets {
				return token.Range.Start, true
			}
		case hclsyntax.TokenCBrace, hclsyntax.TokenCBrack, hclsyntax.TokenCParen, hclsyntax.TokenTemplateSeqEnd:
			depth = max(0, depth-1)
		}
	}
	return hcl.Pos{}, false
}
