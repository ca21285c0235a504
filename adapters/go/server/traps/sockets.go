package main

import (
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"highwater/server"
	"io"
	"maps"
	"math/big"
	"math/rand"
	"net"
	"net/http"
	"os"
	"os/exec"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
)

var _, errOfEarlyDial = net.Dial("tcp", os.Getenv("EARLY_ADDRESS"))

func init() {
	maps.Copy(traps, map[string]trap{
		"http": serveHTTP, "grpc": serveGRPC, "tls": serveTLS, "stream": stream, "dial": dial,
		"early-dial": each(func() any { return errOfEarlyDial }),
		"interfaces": each(func() any { return must(net.InterfaceAddrs()) }),
		"udp": each(func() any {
			_, err := net.ListenPacket("udp", "127.0.0.1:0") // udp
			return err
		}),
		"unix": each(func() any {
			return must(net.Listen("unix", "socket")) // unix
		}),
		"raw-socket": each(func() any {
			return must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)) // raw-socket
		}),
		"subprocess": each(func() any {
			return exec.Command("true").Run() // subprocess
		}),
		"symlink": each(func() any {
			return os.Symlink("/", "link") // symlink
		}),
		"recovered": each(func() any {
			defer func() { _ = recover() }()
			return syscall.Kill(0, 0) // recovered
		}),
	})
}

func next(self server.Node) string { return server.Host(self.ID%uint64(len(self.All)) + 1) }

func get(client *http.Client, url string) any {
	response, err := client.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	return fmt.Sprint(string(body), " ", err)
}

// serveHTTP uses the default mux and client, on localhost with a port for each node.
func serveHTTP(self server.Node) func() any {
	http.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "ok from ", self.ID) })
	go http.ListenAndServe(fmt.Sprint("localhost:800", self.ID), nil)
	http.DefaultClient.Timeout = 3 * time.Second
	return func() any {
		return fmt.Sprint(self.ID, " got ", get(http.DefaultClient, fmt.Sprint("http://localhost:800", 1+rand.Intn(3))))
	}
}

func serveTLS(self server.Node) func() any {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	template := &x509.Certificate{SerialNumber: big.NewInt(1)}
	certificate := tls.Certificate{Certificate: [][]byte{must(x509.CreateCertificate(nil, template, template, key.Public(), key))}, PrivateKey: key}
	listener := must(tls.Listen("tcp", ":443", &tls.Config{Certificates: []tls.Certificate{certificate}}))
	go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "secret") }))
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	return func() any { return get(client, "https://"+next(self)) }
}

func serveGRPC(self server.Node) func() any {
	s := grpc.NewServer()
	grpc_health_v1.RegisterHealthServer(s, health.NewServer())
	go s.Serve(must(net.Listen("tcp", ":9000")))
	client := grpc_health_v1.NewHealthClient(must(grpc.NewClient(next(self)+":9000", grpc.WithTransportCredentials(insecure.NewCredentials()))))
	return func() any {
		ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
		defer cancel()
		response, err := client.Check(ctx, &grpc_health_v1.HealthCheckRequest{})
		return fmt.Sprint(response.GetStatus(), " ", err)
	}
}

// stream sends the numbers up to 5 and ends. The receiver panics unless it gets a prefix, and all before an EOF.
func stream(self server.Node) func() any {
	listener, whole := must(net.Listen("tcp", ":1")), 0
	go func() {
		for {
			go func(c net.Conn) {
				got, err := io.ReadAll(c)
				if len(got) > 5 || string(got) != "12345"[:len(got)] || err == nil && len(got) > 0 && len(got) < 5 {
					panic(fmt.Sprintf("the stream is %q, %v", got, err))
				}
				whole += len(got) / 5
				c.Close()
			}(must(listener.Accept()))
		}
	}()
	var c net.Conn
	sent := 0
	return func() any {
		if sent%5 == 0 {
			var err error
			if c, err = net.Dial("tcp", next(self)+":1"); err != nil {
				return err
			}
		}
		fmt.Fprint(c, sent%5+1)
		if sent++; sent%5 == 0 {
			c.Close()
		}
		return fmt.Sprint(min(whole, 1), " whole")
	}
}

func dial(self server.Node) func() any {
	must(net.Listen("tcp", ":1"))
	return func() any {
		if self.ID != 1 {
			return ""
		}
		_, err := net.DialTimeout("tcp", self.Text("address"), 2*time.Second)
		return fmt.Sprint("dialed: ", err)
	}
}
