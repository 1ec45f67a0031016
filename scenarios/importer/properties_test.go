package importer

import (
	"slices"
	"strings"
	"testing"
)

func TestReadPropertiesHandlesEncodingsAndEscapes(t *testing.T) {
	t.Parallel()
	want := []propertyLine{{"acks", "all", 2}, {"linger.ms", "5", 3}, {"client.id", "a = b: é", 5}}
	const text = "# a comment\n  acks=all\nlinger.ms : 5\n! another \\\nclient.id a = b\\: é\n"
	inUTF16 := "\xff\xfe"
	for _, c := range text {
		inUTF16 += string([]byte{byte(c), 0})
	}
	for name, source := range map[string]string{
		"UTF-8":                   text,
		"Windows":                 strings.ReplaceAll(text, "\n", "\r\n"),
		"with a mark":             "\xef\xbb\xbf" + text,
		"UTF-16":                  inUTF16,
		"Latin-1":                 strings.ReplaceAll(text, "é", "\xe9"),
		"escaped":                 strings.ReplaceAll(text, "é", `\u00e9`),
		"escapes in names":        "\nacks=all\nlinger\\.ms=5\n\nclient\\.id=a = b: é",
		"continued":               "\nacks=a\\\n", // The loop below appends the continuation line to this case.
		"tabs, and blanks behind": "\nacks\tall  \nlinger.ms\t=\t5\t\n\nclient.id\ta = b: é ",
	} {
		expected := want
		if name == "continued" {
			source += "    ll\nlinger.ms=\\\n5"
			expected = []propertyLine{{"acks", "all", 2}, {"linger.ms", "5", 4}}
		}
		if got, err := readPropertiesFile([]byte(source)); err != nil || !slices.Equal(got, expected) {
			t.Errorf("%s: %+v, %v; want %+v", name, got, err, expected)
		}
	}
	twice, err := readPropertiesFile([]byte("acks=0\nlinger.ms=1\nacks=all"))
	if err != nil || !slices.Equal(twice, []propertyLine{{"linger.ms", "1", 2}, {"acks", "all", 3}}) {
		t.Errorf("of a setting that appears twice Kafka takes the last: %+v, %v", twice, err)
	}
	if got := formatProperties(map[string]string{"b": `c:\d`, "a": "1\n2"}); got != "a=1\\n2\nb=c:\\\\d\n" {
		t.Errorf("written as %q", got)
	}
}

type propertyLine struct {
	name, value string
	line        int
}

func readPropertiesFile(source []byte) (all []propertyLine, err error) {
	err = EachProperty(source, func(name, value string, line int) {
		all = append(all, propertyLine{name, value, line})
	})
	return all, err
}
