package login

import (
	"errors"
	"strings"
)

type jaasLoginModule struct {
	class   string
	options map[string]string
}

// parseLoginModule parses `CLASS required NAME=VALUE … ;` in the same way as Kafka
// (JaasConfig.java, which uses Java's StreamTokenizer). Its errors never quote the input, because
// any word may be part of a password.
func parseLoginModule(text string) (jaasLoginModule, error) {
	t := &jaasTokenizer{remainingInput: []rune(text)}
	m := jaasLoginModule{class: t.next().text, options: map[string]string{}}
	switch flag := strings.ToLower(t.next().text); {
	case m.class == "":
		return m, errors.New("has no login module")
	case flag != "required" && flag != "requisite" && flag != "sufficient" && flag != "optional":
		return m, errors.New("needs `required` after the login module")
	}
	last := "the login module"
	for {
		name := t.next()
		switch {
		case name.punctuation == ';':
			if t.next() != (jaasToken{}) {
				return m, errors.New("has text after its semicolon; only one login module is allowed, " +
					"and a value that contains spaces, =, ; or / needs quotes")
			}
			return m, nil
		case name == (jaasToken{}):
			return m, errors.New("does not end with a semicolon; a value that contains / needs quotes")
		}
		equals := t.next()
		value := t.next()
		if name.punctuation != 0 || equals.punctuation != '=' || value.punctuation != 0 || value == (jaasToken{}) {
			return m, errors.New("needs NAME=VALUE options after " + last +
				"; a value that contains spaces, =, ; or / needs quotes")
		}
		m.options[name.text] = value.text
		if known := isKnownJAASOption(name.text); known {
			last = "its " + name.text
		}
	}
}

// isKnownJAASOption reports whether name is a well-known JAAS option. Only such names are safe to
// print in errors, because any other word might be part of a badly quoted password.
func isKnownJAASOption(name string) bool {
	return name == "username" || name == "password" || name == "clientId" || name == "clientSecret" || name == "scope"
}

// A jaasToken is a word or a punctuation character. A quoted word may be empty. The zero value
// marks the end of the input.
type jaasToken struct {
	text        string
	punctuation rune // the token's character if it is '=' or ';'; 0 if the token is a word
	isWord      bool
}

// A jaasTokenizer splits a JAAS configuration into tokens.
type jaasTokenizer struct{ remainingInput []rune }

func (t *jaasTokenizer) next() jaasToken {
	t.skipSpaceAndComments()
	if len(t.remainingInput) == 0 {
		return jaasToken{}
	}
	switch first := t.remainingInput[0]; first {
	case '=', ';':
		t.remainingInput = t.remainingInput[1:]
		return jaasToken{punctuation: first}
	case '"', '\'':
		t.remainingInput = t.remainingInput[1:]
		return jaasToken{text: t.readQuoted(first), isWord: true}
	}
	end := 0
	for end < len(t.remainingInput) && t.remainingInput[end] > ' ' &&
		!strings.ContainsRune(`=;"'/`, t.remainingInput[end]) {
		end++
	}
	word := string(t.remainingInput[:end])
	t.remainingInput = t.remainingInput[end:]
	return jaasToken{text: word, isWord: true}
}

// skipSpaceAndComments advances to the next token. Any slash outside quotes starts a comment: /*
// runs to */, and any other slash runs to the end of the line.
func (t *jaasTokenizer) skipSpaceAndComments() {
	for len(t.remainingInput) > 0 {
		text := string(t.remainingInput)
		switch {
		case t.remainingInput[0] <= ' ':
			t.remainingInput = t.remainingInput[1:]
		case strings.HasPrefix(text, "/*"):
			_, after, _ := strings.Cut(text[2:], "*/")
			t.remainingInput = []rune(after)
		case t.remainingInput[0] == '/':
			end := strings.IndexAny(text, "\r\n")
			if end < 0 {
				end = len(text)
			}
			t.remainingInput = []rune(text[end:])
		default:
			return
		}
	}
}

// readQuoted reads up to the closing quote or the end of the line, and resolves C-style escapes.
func (t *jaasTokenizer) readQuoted(quote rune) string {
	var out strings.Builder
	for len(t.remainingInput) > 0 && t.remainingInput[0] != '\n' && t.remainingInput[0] != '\r' {
		c := t.remainingInput[0]
		t.remainingInput = t.remainingInput[1:]
		if c == quote {
			break
		}
		if c == '\\' && len(t.remainingInput) > 0 {
			c = t.readEscape()
		}
		out.WriteRune(c)
	}
	return out.String()
}

// readEscape decodes what follows a backslash: a letter for a control character, up to three octal
// digits, or a literal character.
func (t *jaasTokenizer) readEscape() rune {
	c := t.remainingInput[0]
	t.remainingInput = t.remainingInput[1:]
	if at := strings.IndexRune("abfnrtv", c); at >= 0 {
		return rune("\a\b\f\n\r\t\v"[at])
	}
	if c < '0' || c > '7' {
		return c
	}
	digitsLeft := 1
	if c <= '3' {
		digitsLeft = 2
	}
	code := c - '0'
	for ; digitsLeft > 0 && len(t.remainingInput) > 0 && t.remainingInput[0] >= '0' &&
		t.remainingInput[0] <= '7'; digitsLeft-- {
		code = code*8 + t.remainingInput[0] - '0'
		t.remainingInput = t.remainingInput[1:]
	}
	return code
}
