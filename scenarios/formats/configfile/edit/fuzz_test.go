package edit

import (
	"testing"
	"unicode/utf8"

	"github.com/kafkasim/kafkasim/scenarios/formats/configfile"
)

// FuzzEdit checks that no line crashes an edit, and that the diff is empty exactly if the text is unchanged.
func FuzzEdit(f *testing.F) {
	f.Add("a.properties", "linger.ms=5\r\nacks=1\r\n", "linger.ms", 1)
	f.Add("a.yaml", "config: {retries: 3, acks: '${ACKS:-0}'}\npassword: x", "retries", 1)
	f.Add("a.json", "{\n  \"Acks\": \"Leader\",\n  \"LingerMs\": 5\n}", "LingerMs", 2)
	f.Add("compose.yaml", "- KAFKA_ACKS=1\n- \"KAFKA_LINGER_MS=1\"\n- KAFKA_ACKS=1\n", "KAFKA_LINGER_MS", 2)
	f.Fuzz(func(t *testing.T, name, text, anchor string, line int) {
		if !utf8.ValidString(anchor) { // The readers decode every file.
			return
		}
		files := NewFiles()
		at := configfile.Location{File: name, Line: line}
		files.Open(name, text)
		files.HasKey(at, anchor)
		files.Replace(at, "acks", "all", []string{name})
		files.Insert(configfile.Property{Name: anchor, Location: at}, "enable.idempotence", "true", nil)
		if diff, _ := files.Diff(); (len(diff) == 0) != (files.Text(name, text) == text) {
			t.Errorf("the diff %q does not match the text %q", diff, files.Text(name, text))
		}
	})
}
