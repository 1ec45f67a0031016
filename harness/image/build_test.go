package image

import (
	"testing"
	"testing/fstest"
)

func TestTagChangesOnlyWithTheProgramsOwnSources(t *testing.T) {
	t.Parallel()
	tag := func(python, java, kafkaVersion string) string {
		request, err := newBuildRequest(fstest.MapFS{
			"pythonclient/main.py": {Data: []byte(python)},
			"javaclient/Main.java": {Data: []byte(java)},
		}, PythonProgram, kafkaVersion)
		if err != nil {
			t.Fatal(err)
		}
		return request.Tag
	}
	original := tag("a", "a", "4.3.1")
	if tag("b", "a", "4.3.1") == original {
		t.Error("changed sources reuse the image")
	}
	if tag("a", "b", "3.9.1") != original {
		t.Error("unrelated changes rebuild the image")
	}
}
