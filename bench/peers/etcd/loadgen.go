// A closed-loop load on etcd's own client: each client has a connection to the leader and one
// request in flight. Prints one JSON line.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sort"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/clientv3"
)

const (
	keySpace  = 100000
	valueSize = 256
	warmup    = 2 * time.Second
)

var (
	endpoints = flag.String("endpoints", "", "client URLs, comma separated")
	caFile    = flag.String("cacert", "", "CA certificate")
	certFile  = flag.String("cert", "", "client certificate")
	keyFile   = flag.String("key", "", "client key")
	workload  = flag.String("workload", "put", "put, txn or lread-leader (linearizable reads)")
	clients   = flag.Int("clients", 1, "concurrent clients")
	puts      = flag.Int("puts", 1, "puts per transaction")
	duration  = flag.Duration("duration", 10*time.Second, "measured time")
	fill      = flag.Int("fill", -1, "only write this many puts, and measure nothing")
)

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func connect(endpoint string) *clientv3.Client {
	ca, err := os.ReadFile(*caFile)
	must(err)
	pair, err := tls.LoadX509KeyPair(*certFile, *keyFile)
	must(err)
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{pair}}
	config.RootCAs.AppendCertsFromPEM(ca)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, TLS: config})
	must(err)
	return client
}

func findLeader() string {
	for _, endpoint := range strings.Split(*endpoints, ",") {
		client := connect(endpoint)
		status, err := client.Status(context.Background(), endpoint)
		must(err)
		client.Close()
		if status.Header.MemberId == status.Leader {
			return endpoint
		}
	}
	log.Fatal("the cluster has no leader")
	return ""
}

func key(number int) string {
	return fmt.Sprintf("acct/%012d", number%keySpace)
}

func request(client *clientv3.Client, number int, value string) (err error) {
	ctx := context.Background()
	switch *workload {
	case "put":
		_, err = client.Put(ctx, key(number), value)
	case "lread-leader":
		_, err = client.Get(ctx, key(number))
	case "txn":
		ops := make([]clientv3.Op, *puts)
		for i := range ops {
			ops[i] = clientv3.OpPut(key(number+7*i), value) // a key may occur only once
		}
		_, err = client.Txn(ctx).Then(ops...).Commit()
	default:
		err = fmt.Errorf("unknown workload %q", *workload)
	}
	return err
}

// Returns the latencies in milliseconds of the requests that end between start and end.
func drive(client *clientv3.Client, seed int64, start, end time.Time) (latencies []float64) {
	random := rand.New(rand.NewSource(seed))
	bytes := make([]byte, valueSize)
	random.Read(bytes)
	value := string(bytes)
	for sent := time.Now(); sent.Before(end); sent = time.Now() {
		must(request(client, random.Intn(keySpace), value))
		if now := time.Now(); now.After(start) && now.Before(end) {
			latencies = append(latencies, now.Sub(sent).Seconds()*1000)
		}
	}
	return latencies
}

func fillWith(leader string, count int) {
	var group sync.WaitGroup
	for i := 0; i < *clients; i++ {
		group.Add(1)
		go func() {
			defer group.Done()
			client, bytes := connect(leader), make([]byte, valueSize)
			rand.Read(bytes)
			for done := 0; done < count / *clients; done += *puts {
				must(request(client, rand.Intn(keySpace), string(bytes)))
			}
		}()
	}
	group.Wait()
}

func main() {
	flag.Parse()
	leader := findLeader()
	if *fill >= 0 {
		fillWith(leader, *fill)
		return
	}
	start := time.Now().Add(warmup)
	results := make(chan []float64)
	for i := 0; i < *clients; i++ {
		go func(seed int64) {
			results <- drive(connect(leader), seed, start, start.Add(*duration))
		}(start.UnixNano() + int64(i))
	}
	var latencies []float64
	for i := 0; i < *clients; i++ {
		latencies = append(latencies, <-results...)
	}
	count := len(latencies)
	if count == 0 {
		log.Fatal("no request ended in the measured time; raise -duration")
	}
	sort.Float64s(latencies)
	must(json.NewEncoder(os.Stdout).Encode(map[string]interface{}{
		"label":   *workload,
		"clients": *clients,
		"txnputs": *puts,
		"items_s": float64(count**puts) / duration.Seconds(),
		"p50_ms":  latencies[count/2],
		"p99_ms":  latencies[count*99/100],
	}))
}
