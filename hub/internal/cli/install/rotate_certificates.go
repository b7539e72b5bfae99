package install

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"
)

// RotateCertificates gives each node, and each user who has a role, a new key and certificate from the same CA.
func (f *Folder) RotateCertificates(now time.Time) (Rotation, error) {
	nodes, err := f.usableAuthority("nodes-ca", now)
	if err != nil {
		return Rotation{}, err
	}
	clients, err := f.usableAuthority("clients-ca", now)
	if err != nil {
		return Rotation{}, err
	}
	files := map[string][]byte{}
	for _, folder := range f.nodeFolders() {
		for file, ca := range map[string]*authority{folder + "/node": nodes, folder + "/gateway": clients} {
			issued, err := f.reissue(ca, file+".crt", now)
			if err != nil {
				return Rotation{}, err
			}
			files[file+".crt"], files[file+".key"] = issued.cert, issued.key
		}
	}
	next := "The nodes reload their certificates. Hand out those in users/; the old ones work until they expire."
	for _, name := range f.users() {
		if !userForm.MatchString(name) {
			next += fmt.Sprintf(" Renew that of %q yourself, because payhub init issues no such name.", name)
			continue
		}
		issued, err := clients.issue(name, now)
		if err != nil {
			return Rotation{}, err
		}
		files["users/"+name+".crt"], files["users/"+name+".key"] = issued.cert, issued.key
	}
	return f.apply("certificates", files, next)
}

func (f *Folder) usableAuthority(name string, now time.Time) (*authority, error) {
	ca, err := readAuthority(f.dir, name)
	if err == nil && !ca.template.NotAfter.After(now) {
		err = fmt.Errorf("offline/%s.crt has expired: replace the CA", name)
	}
	return ca, err
}

// reissue returns a certificate with the names of the one in a file. No peer would trust that of another CA.
func (f *Folder) reissue(ca *authority, file string, now time.Time) (pair, error) {
	text, err := f.read(file)
	if err != nil {
		return pair{}, err
	}
	block, _ := pem.Decode(text)
	if block == nil {
		return pair{}, fmt.Errorf("%s has no certificate in PEM", file)
	}
	old, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return pair{}, fmt.Errorf("%s: %w", file, err)
	}
	if old.CheckSignatureFrom(ca.template) != nil {
		return pair{}, fmt.Errorf("%s was not issued by the CA in the folder offline", file)
	}
	hosts := old.DNSNames
	for _, ip := range old.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return ca.issue(old.Subject.CommonName, now, hosts...)
}

// users lists the certificates' names in the roles, because the files of users are handed out and deleted.
func (f *Folder) users() (names []string) {
	for _, s := range f.nodes {
		for _, role := range s.Gateway.Security.Roles {
			names = append(names, role.Certificates...)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
