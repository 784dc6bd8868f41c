package faults

import (
	"os"
	"testing"

	"github.com/openwaitingroom/owr/internal/testenv"
)

// TestTheBentOneCompiles notices when the code that the overlay changes has moved on, without
// running a cell.
func TestTheBentOneCompiles(t *testing.T) {
	if !testenv.Full() {
		t.Skip("it builds owr a second time: make test-full")
	}
	if info, err := os.Stat(bentBinary(t)); err != nil || info.Size() == 0 {
		t.Errorf("there is no bent owr: %v, %v", info, err)
	}
}
