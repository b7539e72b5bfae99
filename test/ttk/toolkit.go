package main

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// The toolkit's addresses: its FSPIOP side, which is our hub, and its administration.
const (
	toolkitHub   = "http://127.0.0.1:4040"
	toolkitAdmin = "http://127.0.0.1:5050"
)

// startToolkit starts the toolkit in a folder of its own, with the hub's rules. keys holds the keys for signatures.
func (s *suite) startToolkit(ctx context.Context, dir, keys string) (*process, error) {
	for _, name := range []string{"spec_files", "secrets", "examples"} {
		if err := os.CopyFS(filepath.Join(dir, name), os.DirFS(filepath.Join(s.toolkit(), name))); err != nil {
			return nil, err
		}
	}
	if err := s.writeRules(dir); err != nil {
		return nil, err
	}
	p, err := startProcess("the toolkit", dir, []string{
		`TTK_SYSTEM_CONFIG={"SERVER_LOGS":{"ENABLED":false}}`, "TTK_KEYS=" + keys, "TTK_HOME=" + s.toolkit(),
	}, "node", "-r", filepath.Join(s.folder, "preload.js"), "-r", filepath.Join(s.folder, "../../deploy/mojaloop/toolkit-preload.js"),
		filepath.Join(s.toolkit(), "src/index.js"))
	if err != nil {
		return nil, err
	}
	err = p.await(ctx, 2*time.Minute, func() bool { return strings.Contains(p.log.tail(20000), "Initialization completed") })
	if err != nil {
		p.stop()
	}
	return p, err
}

// configure changes settings of the running toolkit.
func configure(ctx context.Context, settings map[string]any) error {
	address := toolkitAdmin + "/api/config/user"
	status, text, err := call(ctx, http.MethodGet, address, nil, nil)
	if err != nil || status != http.StatusOK {
		return fmt.Errorf("settings of the toolkit: %d %w", status, err)
	}
	var config struct {
		Runtime map[string]any `json:"runtime"`
	}
	if err := json.Unmarshal(text, &config); err != nil {
		return err
	}
	for name, value := range settings {
		config.Runtime[name] = value
	}
	if text, err = json.Marshal(config.Runtime); err != nil {
		return err
	}
	if status, _, err = call(ctx, http.MethodPut, address, nil, text); err != nil || status != http.StatusOK {
		return fmt.Errorf("settings of the toolkit: %d %w", status, err)
	}
	return nil
}

// report is what the toolkit says about a collection.
type report struct {
	Runtime struct {
		Total  int `json:"totalAssertions"`
		Passed int `json:"totalPassedAssertions"`
	} `json:"runtimeInformation"`
	Cases []struct {
		Name     string `json:"name"`
		Requests []struct {
			Request struct {
				Description string `json:"description"`
				Tests       struct {
					Assertions []struct {
						Description string `json:"description"`
						Result      struct {
							Status  string `json:"status"`
							Message string `json:"message"`
						} `json:"resultStatus"`
					} `json:"assertions"`
				} `json:"tests"`
			} `json:"request"`
		} `json:"requests"`
	} `json:"test_cases"`
}

// runCollection has the toolkit run a collection against one of our institutions, with these of its input values set.
func (s *suite) runCollection(ctx context.Context, file, fsp string, values map[string]any) (report, error) {
	var collection struct {
		Name  string          `json:"name"`
		Cases json.RawMessage `json:"test_cases"`
	}
	var environment struct {
		Values map[string]any `json:"inputValues"`
	}
	text, err := os.ReadFile(filepath.Join(s.corpus, "collections/dfsp/golden_path", file))
	if err != nil {
		return report{}, err
	}
	if err := json.Unmarshal(text, &collection); err != nil {
		return report{}, fmt.Errorf("%s: %w", file, err)
	}
	if text, err = os.ReadFile(filepath.Join(s.toolkit(), "examples/environments/dfsp_local_environment.json")); err != nil {
		return report{}, err
	}
	if err := json.Unmarshal(text, &environment); err != nil {
		return report{}, err
	}
	environment.Values["toFspId"], environment.Values["currency"] = fsp, "USD"
	maps.Copy(environment.Values, values)
	body, err := json.Marshal(map[string]any{
		"name": collection.Name, "inputValues": environment.Values, "test_cases": collection.Cases,
		"options": map[string]any{"breakOnError": false},
	})
	if err != nil {
		return report{}, err
	}
	status, text, err := call(ctx, http.MethodPost, toolkitAdmin+"/api/outbound/template/1?sync=true", nil, body)
	if err != nil || status != http.StatusOK {
		return report{}, fmt.Errorf("%s: the toolkit answered %d: %w", file, status, err)
	}
	var r report
	if err := json.Unmarshal(text, &r); err != nil {
		return report{}, fmt.Errorf("%s: the toolkit's report: %w", file, err)
	}
	return r, nil
}
