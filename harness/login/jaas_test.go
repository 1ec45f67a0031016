package login

import (
	"fmt"
	"strings"
	"testing"
)

// TestParseLoginModuleMatchesKafka checks JAAS parsing against results obtained from Kafka 4.3.1
// for each input.
func TestParseLoginModuleMatchesKafka(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ text, want string }{
		{
			`org.apache.kafka.PlainLoginModule required username="alice" password="a b=c;d/e";`,
			`org.apache.kafka.PlainLoginModule map[password:a b=c;d/e username:alice]`,
		},
		{"P\n  required\n  username='al\"ice'\n  password=plain-word ; ", `P map[password:plain-word username:al"ice]`},
		{`P REQUIRED // a comment ;` + "\n" + `/* another */ password="\"\\\101\x";`, `P map[password:"\Ax]`},
		{`P optional;`, `P map[]`},
		{`P required password="" ;`, `P map[password:]`},
		{`P required password="open;`, ``},
		{`P required password=ends/here;`, ``},
		{`P required password=two words;`, ``},
		{`P required password="a"`, ``},
		{`P needed password="a";`, ``},
		{`P required a="1"; Q required b="2";`, ``},
		{``, ``},
		{`;`, ``},
	} {
		m, err := parseLoginModule(c.text)
		got := fmt.Sprint(m.class, " ", m.options)
		if (c.want == "" && err == nil) || (c.want != "" && (err != nil || got != c.want)) {
			t.Errorf("%s: %s, %v; want %s", c.text, got, err, c.want)
		}
		if err != nil && (strings.Contains(err.Error(), "open") || strings.Contains(err.Error(), "two") ||
			strings.Contains(err.Error(), "ends/")) {
			t.Errorf("%s: the error has a part of the password: %v", c.text, err)
		}
	}
}
