package main

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// run runs everything: payee and payer as they come, then the payer with all strict switches and signatures both ways.
func (s *suite) run(ctx context.Context, update bool) error {
	dir, err := os.MkdirTemp("", "payhub-ttk")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	keys := filepath.Join(dir, "keys")
	if err := writeKeys(keys); err != nil {
		return err
	}
	work := filepath.Join(dir, "toolkit")
	if err := os.Mkdir(work, 0o755); err != nil {
		return err
	}
	toolkit, err := s.startToolkit(ctx, work, keys)
	if err != nil {
		return err
	}
	defer toolkit.stop()
	// The toolkit's own limits of 3 and 10 seconds would test the machine's load.
	const limit = 60_000
	limits := map[string]any{"DEFAULT_REQUEST_TIMEOUT": limit, "CALLBACK_TIMEOUT": limit, "SCRIPT_TIMEOUT": limit}
	if err := configure(ctx, limits); err != nil {
		return err
	}
	if err := s.plain(ctx, filepath.Join(dir, "plain"), update); err != nil {
		return err
	}
	return s.strict(ctx, filepath.Join(dir, "strict"), keys)
}

// plain runs the toolkit as it comes.
func (s *suite) plain(ctx context.Context, dir string, update bool) error {
	h, err := s.startPayhub(ctx, dir, func(string) map[string]any { return nil })
	if err != nil {
		return err
	}
	defer h.stop()
	if err := s.runPayee(ctx, h, update); err != nil {
		return err
	}
	return s.runPayer(ctx, h, "plain", append(exchanges(), rows()...))
}

// strict runs it with every check that it has, and everything signed.
func (s *suite) strict(ctx context.Context, dir, keys string) error {
	h, err := s.startPayhub(ctx, dir, func(tenant string) map[string]any {
		return map[string]any{"signKey": filepath.Join(keys, tenant+".key"), "verifyKeys": filepath.Join(keys, "trusted")}
	})
	if err != nil {
		return err
	}
	defer h.stop()
	switches := map[string]any{}
	for _, name := range []string{
		"TRANSFERS_VALIDATION_WITH_PREVIOUS_QUOTES", "TRANSFERS_VALIDATION_ILP_PACKET", "TRANSFERS_VALIDATION_CONDITION",
		"VALIDATE_INBOUND_JWS", "VALIDATE_INBOUND_PUT_PARTIES_JWS", "JWS_SIGN", "JWS_SIGN_PUT_PARTIES",
	} {
		switches[name] = true
	}
	if err := configure(ctx, switches); err != nil {
		return err
	}
	if err := forgeries(ctx, h); err != nil {
		return err
	}
	return s.runPayer(ctx, h, "strict+jws", rows())
}

// forgeries sends what nobody signed, and what somebody signed wrongly: both are refused with 3105.
func forgeries(ctx context.Context, h *hub) error {
	header := func(signature string) http.Header {
		all := http.Header{
			"Content-Type": {"application/vnd.interoperability.transfers+json;version=1.0"}, "Date": {time.Now().UTC().Format(http.TimeFormat)},
			"Fspiop-Source": {"testingtoolkitdfsp"}, "Fspiop-Destination": {"greenbank"},
		}
		if signature != "" {
			all.Set("FSPIOP-Signature", signature)
			all.Set("FSPIOP-URI", "/transfers/b51ec534-ee48-4575-b6a9-ead2955b8069")
			all.Set("FSPIOP-HTTP-Method", http.MethodPut)
		}
		return all
	}
	for name, signature := range map[string]string{
		"without a signature": "", "with a garbage signature": `{"signature":"YWJj","protectedHeader":"eyJhbGciOiJSUzI1NiJ9"}`,
	} {
		status, text, err := call(ctx, http.MethodPut, h.scheme+"greenbank/transfers/b51ec534-ee48-4575-b6a9-ead2955b8069", header(signature),
			[]byte(`{"transferState":"ABORTED"}`))
		if err != nil {
			return err
		}
		if status != http.StatusBadRequest || !strings.Contains(string(text), `"3105"`) {
			return fmt.Errorf("a callback %s is answered %d %s, and must be refused with 400 and 3105", name, status, text)
		}
		fmt.Printf("ttk: payer  strict+jws a callback %s is refused with 3105\n", name)
	}
	return nil
}
