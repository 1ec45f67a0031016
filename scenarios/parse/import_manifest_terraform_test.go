package parse

import (
	"reflect"
	"strings"
	"testing"

	"github.com/kafkasim/kafkasim/internal/testsupport/golden"
)

// terraformPolicy returns a file in which extra is on line 15, inside the policy's configuration.
func terraformPolicy(extra string) []byte {
	return []byte(`variable "target" {
  default = 60
}
resource "aws_appautoscaling_target" "readers" {
  min_capacity = 2
  max_capacity = 4
}
resource "aws_appautoscaling_policy" "cpu" {
  depends_on = [aws_appautoscaling_target.readers]
  target_tracking_scaling_policy_configuration {
    target_value = var.target // percent
    predefined_metric_specification {
      predefined_metric_type = "ECSServiceAverageCPUUtilization"
    }
    ` + extra + `
  }
}
`)
}

func TestTerraformCommentsAreNotApplied(t *testing.T) {
	t.Parallel()
	const defaults = "{kind: target_tracking, metric: cpu, target: 60 %, min: 2, max: 4"
	for extra, extraKeys := range map[string]string{
		"scale_in_cooldown = 900":               ", scale_in_cooldown: 15 min",
		"# scale_in_cooldown = 900":             "",
		"/*\nscale_in_cooldown = 900\n*/":       "",
		"/*\n}\n*/\nscale_in_cooldown = 900":    ", scale_in_cooldown: 15 min",
		"scale_in_cooldown = 900 /* not 600 */": ", scale_in_cooldown: 15 min",
	} {
		spec, problems := parseWithAutoscalerFile("{from: main.tf}", terraformPolicy(extra))
		if len(problems) > 0 {
			t.Errorf("%q: %v", extra, problems)
			continue
		}
		got, want := spec.Groups[0].Autoscaler, mustParseAutoscaler(t, defaults+extraKeys+"}")
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, want %+v", extra, got, want)
		}
	}
}

func TestTerraformSyntaxErrorHasPositionButNoTextOfTheFile(t *testing.T) {
	t.Parallel()
	duplicateKey := terraformPolicy("hunter2 = 1\n  hunter2 = 2\n  hunter2 = 3")
	_, problems := parseWithAutoscalerFile("{from: main.tf}", duplicateKey)
	if len(problems) != 1 || !strings.Contains(problems[0].Message, "main.tf:16:3: ") ||
		strings.Contains(problems[0].Message, "hunter2") {
		t.Errorf("got %v, want one problem at main.tf:16:3 that does not quote the key", problems)
	}
}

func TestReportsErrorsInTerraformPolicies(t *testing.T) {
	t.Parallel()
	messages := golden.NewMessages(t)
	deeplyNested := "scale_in_cooldown = " + strings.Repeat("(", 2000) + "1" + strings.Repeat(")", 2000)
	for _, c := range []struct{ name, source, location string }{
		{"an invalid value", string(terraformPolicy(`scale_in_cooldown = "soon"`)), "main.tf:15:5:"},
		{"a syntax error", string(terraformPolicy("scale_in_cooldown = = 1")), "main.tf:15:25:"},
		{"deep nesting", string(terraformPolicy(deeplyNested)), "main.tf:15:1023:"},
		{"a comment", "/*\n" + string(terraformPolicy("")) + "*/\n", ""},
	} {
		_, problems := parseWithAutoscalerFile("{from: main.tf}", []byte(c.source))
		checkSingleProblem(t, messages, c.name, problems)
		checkLocation(t, problems, c.location)
	}
}
