package transport

import (
	"crypto/ed25519"
	"errors"
	"net"
	"testing"

	"golang.org/x/crypto/ssh"
)

func TestThePasswordIsGivenAsKeyboardInteractive(t *testing.T) {
	hostKey, err := ssh.NewSignerFromKey(ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	server := &ssh.ServerConfig{}
	server.AddHostKey(hostKey)
	server.KeyboardInteractiveCallback = func(_ ssh.ConnMetadata, prompt ssh.KeyboardInteractiveChallenge) (*ssh.Permissions, error) {
		if got, err := prompt("", "", []string{"Password: "}, []bool{false}); err != nil || got[0] != "sesame" {
			return nil, errors.New("wrong password")
		}
		_, err := prompt("", "", nil, nil) // OpenSSH ends with an empty round.
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		if conn, err := listener.Accept(); err == nil {
			_, _, _, _ = ssh.NewServerConn(conn, server) // The client reports a failure, and closes the connection.
		}
	}()
	login := Login{Address: listener.Addr().String(), User: "hub", Password: "sesame"}
	login.HostKeys = []string{string(ssh.MarshalAuthorizedKey(hostKey.PublicKey()))}
	config, err := login.config()
	if err != nil {
		t.Fatal(err)
	}
	client, err := ssh.Dial("tcp", login.Address, config)
	if err != nil {
		t.Fatal(err)
	}
	client.Close()
}
