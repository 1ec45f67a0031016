package login

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/kafkasim/kafkasim/sim/regex"
)

// tokenCacheTTL is how long an OAuth token is reused for new connections.
const tokenCacheTTL = time.Minute

// A oauthTokenSource returns an OAuth bearer token.
type oauthTokenSource func(context.Context) (string, error)

// newTokenSource returns a source that reads tokens from the file or HTTP endpoint in
// sasl.oauthbearer.token.endpoint.url. Without that setting it creates unsigned tokens, which only
// brokers configured for testing accept.
func (f *propertiesFile) newTokenSource(options map[string]string) oauthTokenSource {
	const setting = "sasl.oauthbearer.token.endpoint.url"
	if f.valueBySetting[setting] == "" {
		return f.unsecuredTokenSource(options)
	}
	tokenURL, err := url.Parse(f.valueBySetting[setting])
	switch {
	case err == nil && tokenURL.Scheme == "file":
		token := strings.TrimSpace(string(f.readFile(setting, tokenURL.Path)))
		return func(context.Context) (string, error) { return token, nil }
	case err != nil || tokenURL.Host == "" || (tokenURL.Scheme != "https" && tokenURL.Scheme != "http"):
		f.addProblem(setting, "must be a URL that begins with https://, http:// or file://")
		return nil
	}
	return cachedTokenSource(f.endpointTokenSource(tokenURL, options))
}

// endpointTokenSource returns a source that requests tokens with the client credentials grant (RFC
// 6749, 4.4).
func (f *propertiesFile) endpointTokenSource(tokenURL *url.URL, options map[string]string) oauthTokenSource {
	id := cmp.Or(f.valueBySetting["sasl.oauthbearer.client.credentials.client.id"], options["clientId"])
	secret := cmp.Or(f.valueBySetting["sasl.oauthbearer.client.credentials.client.secret"], options["clientSecret"])
	if id == "" || secret == "" {
		f.addProblem(jaasConfigKey, `needs clientId="…" and clientSecret="…"`)
	}
	if f.valueBySetting["sasl.oauthbearer.header.urlencode"] == "true" {
		id, secret = url.QueryEscape(id), url.QueryEscape(secret)
	}
	form := url.Values{"grant_type": {"client_credentials"}}
	if scope := cmp.Or(f.valueBySetting["sasl.oauthbearer.scope"], options["scope"]); scope != "" {
		form.Set("scope", scope)
	}
	client := &http.Client{Timeout: dialTimeout, CheckRedirect: func(*http.Request, []*http.Request) error {
		return errors.New("it redirects the request, and credentials are not sent to a redirect target")
	}}
	for option := range options {
		// Reject ssl.* JAAS options, because custom TLS settings for the token endpoint are not supported.
		if strings.HasPrefix(option, "ssl.") {
			f.addProblem(jaasConfigKey,
				"has TLS options, which are not supported; this machine must trust the endpoint's certificate")
			break
		}
	}
	return func(ctx context.Context) (string, error) {
		token, err := requestToken(ctx, client, tokenURL, id, secret, form)
		if err != nil {
			return "", fmt.Errorf("cannot get a token from %s: %w", tokenURL.Host, err)
		}
		return token, nil
	}
}

var errorCodePattern = regex.Lazy(`^[a-z_]{1,40}$`)

func requestToken(
	ctx context.Context,
	client *http.Client,
	tokenURL *url.URL,
	id, secret string,
	form url.Values,
) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, tokenURL.String(),
		strings.NewReader(form.Encode()))
	if err != nil {
		return "", errors.New("the URL is invalid")
	}
	request.SetBasicAuth(id, secret)
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	request.Header.Set("Accept", "application/json")
	response, err := client.Do(request)
	if err != nil {
		// Unwrap the url.Error, because its message includes the full URL.
		if urlErr, ok := errors.AsType[*url.Error](err); ok {
			err = urlErr.Err
		}
		return "", err
	}
	defer func() { _ = response.Body.Close() }() // Ignore a close error, because the response body is only read.
	var body struct {
		Token string `json:"access_token"`
		Error string `json:"error"`
	}
	const maxBodyBytes = 1 << 20
	err = json.NewDecoder(io.LimitReader(response.Body, maxBodyBytes)).Decode(&body)
	switch {
	case errorCodePattern().MatchString(body.Error):
		// Report only error codes such as invalid_client, because free text may contain secrets.
		return "", fmt.Errorf("it returned the error %s", body.Error)
	case response.StatusCode != http.StatusOK:
		return "", fmt.Errorf("it returned HTTP %d", response.StatusCode)
	case err != nil || body.Token == "":
		return "", errors.New("its response has no access_token")
	}
	return body.Token, nil
}

// cachedTokenSource wraps fetch so that a token is reused for tokenCacheTTL.
func cachedTokenSource(fetch oauthTokenSource) oauthTokenSource {
	var mutex sync.Mutex
	var cached string
	var fetchedAt time.Time
	return func(ctx context.Context) (string, error) {
		mutex.Lock()
		defer mutex.Unlock()
		if cached != "" && time.Since(fetchedAt) < tokenCacheTTL {
			return cached, nil
		}
		token, err := fetch(ctx)
		if err == nil {
			cached = token
			fetchedAt = time.Now()
		}
		return token, err
	}
}

// unsecuredTokenSource returns a source of unsigned tokens built from the claims in options, as
// Kafka does without a callback handler (OAuthBearerUnsecuredLoginCallbackHandler.java).
func (f *propertiesFile) unsecuredTokenSource(options map[string]string) oauthTokenSource {
	const claimPrefix = "unsecuredLoginStringClaim_"
	if options[claimPrefix+"sub"] == "" {
		f.addProblem(jaasConfigKey, `needs either sasl.oauthbearer.token.endpoint.url or %ssub="…"`, claimPrefix)
		return nil
	}
	return func(context.Context) (string, error) {
		now := time.Now()
		claims := map[string]any{"iat": now.Unix(), "exp": now.Add(time.Hour).Unix()}
		for name, value := range options {
			if claim, ok := strings.CutPrefix(name, claimPrefix); ok {
				claims[claim] = value
			}
		}
		payload, err := json.Marshal(claims)
		return base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." +
			base64.RawURLEncoding.EncodeToString(payload) + ".", err
	}
}
