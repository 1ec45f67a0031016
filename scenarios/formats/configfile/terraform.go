package configfile

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
)

// A TerraformSyntaxError is the first syntax error of a Terraform file. It omits the parser's message,
// which may quote a secret.
type TerraformSyntaxError struct {
	Line, Column int  // position in the file, starting at 1
	IsTooDeep    bool // the syntax may be valid, but an expression exceeds maxTerraformNesting
}

// Message describes the error without its position.
func (e *TerraformSyntaxError) Message() string {
	if e.IsTooDeep {
		return "an expression is nested more than 1,000 levels deep; split it into several locals"
	}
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
		return nil, &TerraformSyntaxError{Line: at.Line, Column: at.Column, IsTooDeep: true}
	}
	parsed, problems := hclsyntax.ParseConfig([]byte(text), name, hcl.InitialPos)
	body, ok := parsed.Body.(*hclsyntax.Body)
	if problems.HasErrors() || !ok {
		at := firstErrorPosition(problems)
		return nil, &TerraformSyntaxError{Line: at.Line, Column: at.Column}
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

// maxTerraformNesting limits the depth of an expression, because parsing and evaluating it are recursive.
const maxTerraformNesting = 1000

// findExcessiveNesting returns the position at which an expression exceeds maxTerraformNesting. Each open
// bracket adds a level, and so does each operator, index or template directive until its expression ends.
func findExcessiveNesting(text string) (at hcl.Pos, found bool) {
	type bracket struct {
		closer hclsyntax.TokenType
		depth  int  // of the expressions that start in the bracket
		isLoop bool // a line break does not end an expression in {for …}
	}
	closers := map[hclsyntax.TokenType]hclsyntax.TokenType{
		hclsyntax.TokenOBrace:          hclsyntax.TokenCBrace,
		hclsyntax.TokenOBrack:          hclsyntax.TokenCBrack,
		hclsyntax.TokenOParen:          hclsyntax.TokenCParen,
		hclsyntax.TokenTemplateInterp:  hclsyntax.TokenTemplateSeqEnd,
		hclsyntax.TokenTemplateControl: hclsyntax.TokenTemplateSeqEnd,
	}
	tokens, _ := hclsyntax.LexConfig([]byte(text), "", hcl.InitialPos) // The parser reports invalid tokens.
	open := []bracket{{closer: hclsyntax.TokenCBrace}}
	depth := 0
	for _, token := range tokens {
		switch innermost := open[len(open)-1]; {
		case closers[token.Type] != hclsyntax.TokenNil:
			depth++
			open = append(open, bracket{closer: closers[token.Type], depth: depth})
		case token.Type == innermost.closer && len(open) > 1:
			open = open[:len(open)-1]
			depth = innermost.depth - 1
			if token.Type == hclsyntax.TokenCBrack {
				depth++
			}
		case token.Type == hclsyntax.TokenComma, token.Type == hclsyntax.TokenEqual,
			token.Type == hclsyntax.TokenNewline && innermost.closer == hclsyntax.TokenCBrace && !innermost.isLoop:
			depth = innermost.depth
		case string(token.Bytes) == "for":
			open[len(open)-1].isLoop = true
		case isTerraformOperator(token):
			depth++
		}
		if token.Type == hclsyntax.TokenTemplateControl { // The body of a directive follows its closing brace.
			depth++
			open[len(open)-1].depth = depth
		}
		if depth > maxTerraformNesting {
			return token.Range.Start, true
		}
	}
	return hcl.Pos{}, false
}

func isTerraformOperator(token hclsyntax.Token) bool {
	return slices.Contains([]hclsyntax.TokenType{
		hclsyntax.TokenBang, hclsyntax.TokenQuestion, hclsyntax.TokenAnd, hclsyntax.TokenOr, hclsyntax.TokenEqualOp,
		hclsyntax.TokenNotEqual,
		hclsyntax.TokenPlus, hclsyntax.TokenMinus, hclsyntax.TokenStar, hclsyntax.TokenSlash, hclsyntax.TokenPercent,
		hclsyntax.TokenLessThan, hclsyntax.TokenLessThanEq, hclsyntax.TokenGreaterThan, hclsyntax.TokenGreaterThanEq,
	}, token.Type)
}
