package login

import (
	"cmp"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/sasl/aws"
)

// loadAWSCredentials reads credentials from the environment or from the file named by
// AWS_SHARED_CREDENTIALS_FILE. It uses no other source: neither instance metadata nor any service
// that issues role credentials.
func (f *propertiesFile) loadAWSCredentials(options map[string]string) aws.Auth {
	for option := range options {
		if option != "awsProfileName" && option != "awsDebugCreds" {
			f.addProblem(jaasConfigKey, "has an option that is not supported; only awsProfileName is")
			break
		}
	}
	keys := aws.Auth{
		AccessKey:    os.Getenv("AWS_ACCESS_KEY_ID"),
		SecretKey:    os.Getenv("AWS_SECRET_ACCESS_KEY"),
		SessionToken: os.Getenv("AWS_SESSION_TOKEN"),
	}
	path := os.Getenv("AWS_SHARED_CREDENTIALS_FILE")
	profile := options["awsProfileName"]
	if path != "" && (profile != "" || keys.AccessKey == "") {
		keys = parseAWSProfile(string(f.readFile(jaasConfigKey, path)),
			cmp.Or(profile, os.Getenv("AWS_PROFILE"), "default"))
	} else if profile != "" {
		keys = aws.Auth{}
	}
	if keys.AccessKey == "" || keys.SecretKey == "" {
		f.addProblem(
			jaasConfigKey,
			"needs AWS credentials; set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, "+
				"or point AWS_SHARED_CREDENTIALS_FILE to a file with the profile's keys",
		)
	}
	return keys
}

func parseAWSProfile(text, profile string) (keys aws.Auth) {
	inProfile := false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			inProfile = strings.TrimSpace(strings.Trim(line, "[]")) == profile
			continue
		}
		name, value, _ := strings.Cut(line, "=")
		value = strings.TrimSpace(value)
		if !inProfile {
			continue
		}
		switch strings.ToLower(strings.TrimSpace(name)) {
		case "aws_access_key_id":
			keys.AccessKey = value
		case "aws_secret_access_key":
			keys.SecretKey = value
		case "aws_session_token":
			keys.SessionToken = value
		}
	}
	return keys
}
