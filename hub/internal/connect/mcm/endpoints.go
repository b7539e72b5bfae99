package mcm

import (
	"cmp"
	"context"
	"slices"
	"strings"
)

type ipEntry struct {
	Address string   `json:"address"`
	Ports   []string `json:"ports"`
}

// endpoints fills both of the Connection Manager's stores. Onboarding reads the configuration, and an operator may read the items.
func (e *enrolment) endpoints(ctx context.Context, step *Step) error {
	var egress struct{ IPList []ipEntry }
	var ingress struct{ URL string }
	if err := cmp.Or(e.get(ctx, e.base+"/endpoints/egress", &egress), e.get(ctx, e.base+"/endpoints/ingress", &ingress)); err != nil {
		return err
	}
	var ips []ipEntry
	for _, address := range slices.Compact(slices.Sorted(slices.Values(e.Egress))) {
		ip := ipEntry{Address: address, Ports: []string{"443"}}
		ips = append(ips, ip)
		if err := e.addItem(ctx, "/endpoints/egress/ips", address, ip); err != nil {
			return err
		}
	}
	if len(ips) > 0 && !slices.EqualFunc(ips, egress.IPList, func(a, b ipEntry) bool { return a.Address == b.Address }) {
		if err := e.post(ctx, "/endpoints/egress", map[string]any{"ipList": ips}); err != nil {
			return err
		}
	}
	address := e.Endpoint.String()
	if ingress.URL != address {
		if err := e.post(ctx, "/endpoints/ingress", map[string]any{"url": address}); err != nil {
			return err
		}
	}
	var warnings []string
	if len(ips)+len(egress.IPList) == 0 {
		warnings = append(warnings, "the scheme's gateway admits only listed addresses, so give yours with --egress")
	}
	if cmp.Or(e.Endpoint.Port(), "443") != "443" || strings.Trim(e.Endpoint.Path, "/") != "" {
		warnings = append(warnings, "a standard scheme ignores the port and the path, and calls https://"+e.Endpoint.Hostname())
	}
	step.Warning = strings.Join(warnings, "; ")
	return e.addItem(ctx, "/endpoints/ingress/urls", address, map[string]any{"url": address})
}

func (e *enrolment) addItem(ctx context.Context, path, address string, value any) error {
	var items []document
	if err := e.get(ctx, e.base+path, &items); err != nil {
		return err
	}
	if slices.ContainsFunc(items, func(d document) bool { return d.Value.URL == address || d.Value.Address == address }) {
		return nil
	}
	return e.post(ctx, path, map[string]any{"value": value})
}
