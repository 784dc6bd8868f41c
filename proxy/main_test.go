package proxy

import (
	"flag"
	"testing"

	"go.uber.org/goleak"

	"github.com/openwaitingroom/owr/internal/testenv"
)

// goroutines has every connection of these tests served as where there are no loops: for an origin
// on another system than Linux. `make test-drivers` runs that way.
var goroutines = flag.Bool("goroutines", false, "connections are served by goroutines and not by event loops")

// secure has these tests speak TLS to the proxy. `make secure` runs that way.
var secure = flag.Bool("secure", false, "clients speak TLS")

func TestMain(m *testing.M) {
	testenv.Parallel(8)
	goleak.VerifyTestMain(m)
}
