package describe

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafkasim/kafkasim/harness/login"
)

// checkLogins logs in to real brokers with each supported mechanism and checks what each user is
// allowed to describe.
func (s *securedCluster) checkLogins() {
	s.Helper()
	claims := fmt.Sprintf(`{"sub": "admin", "iat": %d, "exp": %d}`, time.Now().Unix(), time.Now().Add(time.Hour).Unix())
	token := base64.RawURLEncoding.EncodeToString([]byte(`{"alg": "none"}`)) + "." +
		base64.RawURLEncoding.EncodeToString([]byte(claims)) + "."
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprintf(w, `{"access_token": %q}`, token)
	}))
	defer endpoint.Close()
	const bearer = "sasl.mechanism=OAUTHBEARER\n" +
		"sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
	for _, c := range []struct {
		name, config, wantErr string
		wantTopicCount        int
		wantFetchProblem      string
	}{
		{"PLAIN", s.clientProperties("PLAIN", "admin", testUserPassword), "", 6, ""},
		{"SCRAM-SHA-256", s.clientProperties("SCRAM-SHA-256", "admin", testUserPassword), "", 6, ""},
		{"SCRAM-SHA-512", s.clientProperties("SCRAM-SHA-512", "admin", testUserPassword), "", 6, ""},
		{"OAUTHBEARER with claims", s.tlsProperties + bearer + "unsecuredLoginStringClaim_sub=admin;", "", 6, ""},
		{
			"OAUTHBEARER with an endpoint",
			s.tlsProperties + bearer + "clientId=kafkasim clientSecret=hunter2;\nsasl.oauthbearer.token.endpoint.url=" +
				endpoint.URL,
			"",
			6,
			"",
		},
		{
			"one topic alone",
			s.clientProperties("SCRAM-SHA-512", "viewer", testUserPassword),
			"",
			1,
			"the settings of brokers 1, 2, 3: this user has no Describe ACL for the cluster",
		},
		{
			"all but a topic",
			s.clientProperties("SCRAM-SHA-512", "keeper", testUserPassword),
			"",
			1,
			"the topics audit, clicks, invoices, parcels, payments: this user has no Describe ACL for them",
		},
		{
			"a wrong password",
			s.clientProperties("SCRAM-SHA-512", "viewer", "hunter3"),
			"rejected the credentials",
			0,
			"",
		},
		{
			"no login",
			strings.Replace(s.tlsProperties, "SASL_SSL", "SSL", 1),
			"does not use security.protocol SSL",
			0,
			"",
		},
		{"no TLS", "", "does not use security.protocol PLAINTEXT", 0, ""},
	} {
		s.Run(c.name, func(t *testing.T) {
			l, err := login.ParseClientProperties("client.properties", []byte(c.config), os.ReadFile)
			if err != nil {
				t.Fatal(err)
			}
			found, err := Fetch(t.Context(), s.securedAddress(), l, 0)
			if c.wantErr != "" {
				if err == nil || !strings.Contains(err.Error(), c.wantErr) {
					t.Errorf("%v, want that the broker %s", err, c.wantErr)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			text, err := found.ScenarioYAML()
			if err != nil {
				t.Fatal(err)
			}
			if len(found.userTopics()) != c.wantTopicCount || len(found.Brokers) != 3 ||
				strings.Contains(string(text), "hunter2") {
				t.Errorf("%d brokers, topics %v in\n%s", len(found.Brokers), found.userTopics(), text)
			}
			isWanted := func(p FetchProblem) bool { return strings.Contains(p.Text, c.wantFetchProblem) }
			if slices.ContainsFunc(found.FetchProblems, isWanted) != (c.wantFetchProblem != "") {
				t.Errorf("unknown: %v", found.FetchProblems)
			}
		})
	}
}
