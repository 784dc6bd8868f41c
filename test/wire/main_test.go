package wire

import (
	"os"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
	"github.com/openwaitingroom/owr/test/harness"
)

func TestMain(m *testing.M) {
	testenv.Parallel(4)
	os.Exit(harness.Main(m))
}
