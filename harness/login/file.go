package login

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafkasim/kafkasim/scenarios/kafkaconfig"
	"github.com/kafkasim/kafkasim/scenarios/parse"
)

// A file is a client.properties, and what was found wrong with it.
type file struct {
	name     string
	values   map[string]string
	lines    map[string]int
	open     func(path string) ([]byte, error)
	problems []problem
}

// parseFile reads the settings, and refuses those that would change who logs in, or whom he trusts, and that are
// not known or not supported.
func parseFile(name string, source []byte, open func(string) ([]byte, error)) (*file, error) {
	f := &file{name: name, values: map[string]string{}, lines: map[string]int{}, open: open}
	err := parse.EachProperty(source, func(setting, value string, line int) {
		f.values[setting], f.lines[setting] = value, line
		known, near := kafkaconfig.ClientSetting(setting)
		switch {
		case known && !secures(setting) || understood(setting) || javas(setting):
		case known:
			f.problem(setting, "is not supported")
		case secures(near):
			f.problem(setting, "is no setting of Kafka's clients; did you mean %s?", near)
		case secures(setting):
			f.problem(setting, "is no setting of Kafka's clients")
		}
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	for setting, value := range f.values {
		if strings.HasPrefix(value, "${") && f.values["config.providers"] != "" {
			f.problem(setting, "has its value from config.providers, which is not supported; write the value itself, or the name of a file that has it")
		}
	}
	return f, nil
}

// err is all that is wrong, in the order of the file; nil for nothing.
func (f *file) err() error {
	slices.SortStableFunc(f.problems, func(a, b problem) int { return a.line - b.line })
	all := make([]error, len(f.problems))
	for i, p := range f.problems {
		all[i] = errors.New(p.text)
	}
	return errors.Join(all...)
}

// secures reports whether a setting is about who logs in and whom he trusts.
func secures(setting string) bool {
	return strings.HasPrefix(setting, "ssl.") || strings.HasPrefix(setting, "sasl.") || strings.HasPrefix(setting, "security.")
}

// understood reports whether this package does what a setting says.
func understood(setting string) bool {
	return slices.Contains([]string{
		"security.protocol",
		"ssl.truststore.type", "ssl.truststore.location", "ssl.truststore.password", "ssl.truststore.certificates",
		"ssl.keystore.type", "ssl.keystore.location", "ssl.keystore.password", "ssl.keystore.key", "ssl.keystore.certificate.chain",
		"ssl.key.password", "ssl.endpoint.identification.algorithm", "ssl.enabled.protocols", "ssl.cipher.suites",
		"sasl.mechanism", "sasl.jaas.config", "sasl.login.callback.handler.class", "sasl.client.callback.handler.class",
		"sasl.oauthbearer.token.endpoint.url", "sasl.oauthbearer.scope", "sasl.oauthbearer.client.credentials.client.id",
		"sasl.oauthbearer.client.credentials.client.secret", "sasl.oauthbearer.header.urlencode", "sasl.oauthbearer.jwt.retriever.class",
	}, setting)
}

// javas reports whether a setting says how Java's libraries do it, how often a login that lasts is renewed, or
// what only brokers ask: nothing of that changes who logs in here.
func javas(setting string) bool {
	return slices.ContainsFunc([]string{
		"security.providers", "ssl.protocol", "ssl.provider", "ssl.keymanager.algorithm", "ssl.trustmanager.algorithm",
		"ssl.secure.random.implementation", "sasl.kerberos.", "sasl.login.connect.", "sasl.login.read.", "sasl.login.refresh.",
		"sasl.login.retry.", "sasl.oauthbearer.clock.", "sasl.oauthbearer.expected.", "sasl.oauthbearer.jwks.",
		"sasl.oauthbearer.jwt.validator.class", "sasl.oauthbearer.scope.claim.name", "sasl.oauthbearer.sub.claim.name",
	}, func(begin string) bool {
		return setting == begin || strings.HasSuffix(begin, ".") && strings.HasPrefix(setting, begin)
	})
}

// A problem is what is wrong with a setting.
type problem struct {
	line int
	text string
}

// problem notes what is wrong with a setting. Its value may be a secret: only callers that know better name it.
func (f *file) problem(setting, format string, args ...any) {
	at := f.name
	if line := f.lines[setting]; line > 0 {
		at = fmt.Sprintf("%s:%d", f.name, line)
	}
	f.problems = append(f.problems, problem{f.lines[setting], fmt.Sprintf("%s: %s %s", at, setting, fmt.Sprintf(format, args...))})
}

// oneOf is a setting's value, which is one of these in whatever case, or the first of them by default.
func (f *file) oneOf(setting string, known ...string) string {
	value, given := f.values[setting]
	if !given {
		return known[0]
	}
	at := slices.IndexFunc(known, func(k string) bool { return strings.EqualFold(k, value) })
	if at < 0 {
		f.problem(setting, "is none of %s", strings.Join(known, ", "))
		return ""
	}
	return known[at]
}

// read reads the file that a setting names.
func (f *file) read(setting, path string) []byte {
	source, err := f.open(path)
	if err != nil {
		f.problem(setting, "cannot be read: %v", err)
	}
	return source
}
